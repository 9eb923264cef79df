// For an Error, Bun would print source lines and a stack too.
throw "snowglobe: needs Node 22.19 or newer, and does not run on Bun"
