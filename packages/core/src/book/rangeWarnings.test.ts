import { expect, test } from 'vitest';
import { parsePoolSpec } from '../pool/poolSpec.ts';
import { must } from '../result.ts';
import { rangeWarnings } from './automatic.ts';

const slice = '192.0.2.200-192.0.2.250';

test.each([
  [`${slice}/24,static=192.0.2.9`, /^$/],
  ['192.0.2.1-192.0.2.9/24', /192\.0\.2\.1 is listed, but .* default gateway/],
  [`${slice}/24,static=${slice}`, /every container must request one/],
  ['10.0.0.0/16,static=10.0.9.0/28', /16 static addresses lie in blocks of \/26/],
])(
  'rangeWarnings warns about pool %s only if a range lists the gateway, or static addresses fill the range or lie in large blocks',
  (text, warning) => {
    expect(rangeWarnings(must(parsePoolSpec(`lan=${text}`))).join()).toMatch(warning);
  },
);
