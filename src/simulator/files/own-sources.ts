/** The package has its sources too: pages are bundled from them, and `explain` quotes them. */

/**
 * A file or folder below `src`. This module runs from `src`, from `dist` and in the bundle, so it starts at the package's own imports.
 * Those put a layer's index 2 folders below the root, also in `dist`, which has only its types.
 */
export const inSources = (path: string): URL => new URL(`../../src/${path}`, import.meta.resolve("#systems"))
