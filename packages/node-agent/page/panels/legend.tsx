/** The map's legend. Blocks whose owner reports no usage are drawn plain. */

const legendItems = [
  ['used', 'in use'],
  ['free', 'free'],
  ['plain', 'reserve or unknown'],
  ['resting', 'cooldown or hold-down'],
  ['reserved', 'reserved or closed'],
  ['silent', 'owner unreachable'],
  ['pinned', 'pinned by a host'],
  ['disputed', 'disputed or duplicate'],
] as const;

export function Legend() {
  return (
    <ul class="legend">
      {legendItems.map(([className, label]) => (
        <li key={className}>
          <i class={`sign ${className}`} />
          {label}
        </li>
      ))}
    </ul>
  );
}
