/** Finds and runs a command, and turns its result into one of `exitCodes`. */
import { type Command, CommanderError } from 'commander';
import { checkAgentVersion } from '../api/index.ts';
import { printableText } from '../support/text.ts';
import type { CommandSpec } from './commands/types.ts';
import { exitCodes } from './exitCodes.ts';
import type { Io } from './io.ts';
import { loadCommandConfig } from './options.ts';
import { printRefusal, rejoinSplitTokens, wantsJson, withoutTokens } from './output.ts';
import { createProgram, UsageError } from './program.ts';

/** Runs the command line `args` (without node and script) and resolves to the exit code. */
export async function runCli(args: readonly string[], rawIo: Io): Promise<number> {
  const isJson = wantsJson(args, rawIo.env);
  const io = sanitizedIo(rawIo);
  let exitCode: number = exitCodes.done.code;
  const run = async (spec: CommandSpec, command: Command): Promise<void> => {
    exitCode = await runCommand(spec, command, io, isJson);
  };
  const program = createProgram(io, run, args[0]);
  try {
    await program.parseAsync([...rejoinSplitTokens(args)], { from: 'user' });
    return exitCode;
  } catch (error) {
    if (error instanceof UsageError) return printRefusal(error.refusal, io, isJson);
    // Commander has printed the requested help or version.
    if (error instanceof CommanderError) return exitCodes.done.code;
    throw error;
  }
}

async function runCommand(
  spec: CommandSpec,
  command: Command,
  io: Io,
  isJson: boolean,
): Promise<number> {
  const config = loadCommandConfig(command, spec.options ?? [], io);
  if (!config.ok) return printRefusal(config.error, io, isJson);
  const result = await spec.run({ config: config.value, command, io }).catch(async (error) => {
    // Report a TypeError as a version mismatch if the agent has another version, since its answers may lack fields. Any
    // other exception is a bug.
    const versionCheck = await checkAgentVersion(config.value.run);
    if (versionCheck.ok || !(error instanceof TypeError)) throw error;
    return versionCheck;
  });
  return result.ok ? exitCodes.done.code : printRefusal(result.error, io, config.value.json);
}

/** Wraps the output so that it cannot send control sequences to the terminal. */
function sanitizedIo(io: Io): Io {
  const { redraw } = io;
  return {
    ...io,
    printVerbatim: (text) => io.out(text),
    out: (line) => io.out(printableText(line, io.colour)),
    err: (line) => io.err(printableText(withoutTokens(line), false)),
    ...(redraw === undefined ? {} : { redraw: (text) => redraw(printableText(text, io.colour)) }),
  };
}
