
const longest = 60

export class Filter {
  filter = ""
  /** Whether the filter has the keyboard. */
  typing = false

  /** Handles a key while the user is typing. */
  type(key: string): void {
    if (key === "enter") this.typing = false
    else if (key === "escape") {
      this.typing = false
      this.filter = ""
    } else if (key === "backspace") this.filter = [...this.filter].slice(0, -1).join("")
    else if (key === "space") this.filter += " "
    else if ([...key].length === 1 && this.filter.length < longest) this.filter += key
  }
}
