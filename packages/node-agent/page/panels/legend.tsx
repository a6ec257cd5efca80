/** The map's legend. Blocks whose owner reports no usage are drawn plain. */

const signs = [
  ['used', 'in use'],
  ['free', 'free'],
  ['plain', 'reserve or unknown'],
  ['resting', 'cooldown or hold-down'],
  ['reserved', 'reserved or closed'],
  ['silent', 'owner unreachable'],
  ['pinned', 'pinned by a host'],
  ['disputed', 'disputed'],
] as const;

export function Legend() {
  return (
    <ul class="legend">
      {signs.map(([sign, label]) => (
        <li key={sign}>
          <i class={`sign ${sign}`} />
          {label}
        </li>
      ))}
    </ul>
  );
}
