/** The colour of a member, as on the map. */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { type Context, createContext } from 'preact';
import { useContext } from 'preact/hooks';
import { type Colours, colourOf } from '../map/colours.ts';

/** The colours of the members that the page shows. */
export const MemberColours: Context<Colours> = createContext<Colours>(new Map());

export function Swatch({ member }: { readonly member: MemberId }) {
  const colours = useContext(MemberColours);
  const style = {
    '--light': colourOf(colours, member, 'light'),
    '--dark': colourOf(colours, member, 'dark'),
  };
  return <i class="swatch" style={style} />;
}
