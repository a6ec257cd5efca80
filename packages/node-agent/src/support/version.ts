/** The version of this program. `npm run release` sets it, and a build between releases appends metadata (scripts/build/buildVersion.mjs). */
export const version = '0.9.0';
