/** Describes a node's effects as short strings for tests, in order. Timers and mere notifications are left out. */
import type { Effect, Message } from '../contract/index.ts';

/** Returns one string for each observable effect, such as "persist" or "b: grant 1 of 10.0.0.0/26". */
export function describeEffects(effects: readonly Effect[]): readonly string[] {
  return effects.flatMap((effect) => {
    switch (effect.type) {
      case 'send':
        return [`${effect.to}: ${messageText(effect.message)}`];
      case 'publishBlock':
      case 'withdrawBlock':
      case 'closeBlock':
      case 'reopenBlock':
        return [`${effect.type} ${effect.prefix}`];
      case 'event': {
        const { event } = effect;
        if (event.type === 'alarm') return [`alarm ${event.alarm.code}`];
        return event.type === 'forgotten' ? [`forgotten ${event.member}: ${event.outcome}`] : [];
      }
      case 'wake':
        return [];
      default:
        return [effect.type];
    }
  });
}

function messageText(message: Message): string {
  switch (message.type) {
    case 'request':
      return `request /${message.length}${message.needed ? ' needed' : ''}`;
    case 'grant':
      return `grant ${message.counter} of ${message.record.body.prefix}`;
    case 'refusal':
      return `refusal ${message.reason}`;
    case 'ack':
      return `ack ${message.counter}`;
    case 'resend':
      return `resend after ${message.after}`;
    case 'collect':
      return `collect from ${message.owner}`;
    case 'heartbeat':
      return message.isLast ? 'last heartbeat' : 'heartbeat';
    case 'heartbeatReply':
      return `heard ${message.bootNonce}`;
    case 'register':
      return message.ask.type;
    case 'registerAnswer': {
      const { answer } = message;
      return answer.type === 'refused' ? `refused ${answer.because}` : answer.type;
    }
    default:
      return message.type;
  }
}
