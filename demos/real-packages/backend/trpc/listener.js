import { subscribe } from "./subscribe.js"

export default ({ design, record }) => {
  subscribe("ws://server:3000", design.close, (count) => record("receives", count))
}
