/**
 * Stands for every built-in system while the package's type declarations are emitted (see src/setup/declarations.json). Users see these systems
 * only as the type `System`, and TypeScript cannot emit a declaration for a mixin with private members.
 */
export {}
