export {
  decodeInput,
  type InputKind,
  readInputBytes,
  readInputText,
} from './inputFile.ts';
