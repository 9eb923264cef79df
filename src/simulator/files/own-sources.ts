/** The package has its sources too: pages are bundled from them, and `explain` quotes them. */

/** A file or folder below `src`. This module runs from `src`, from `dist` and in the bundle, but a layer's index is always 2 folders deep. */
export const inSources = (path: string): URL => new URL(`../../src/${path}`, import.meta.resolve("#systems"))
