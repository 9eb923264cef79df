/** Shrunk counterexamples. The report of the command above each one ends with its token. */

/** `snowglobe shake replication/storm --design ack=local` */
export const lostWrite =
  "sg1.i1ZyBIHk3LzI4GIFRG4zVkhMzs7LL89JTUlPTdEFm1CsW1xaVJZZlqoEdwBKCBYbKBiaGxoYKFgaGCiYGhgo6SiVW4DCD3dQgR1TkFhUkgkyySrPEJrUILqREwYi4rEm5TRjpVgARNvj"

/** `snowglobe shake projection --design checkpoint=after` */
export const countedTwice =
  "sg1.VVM9C8JADP0rIXML15aKONnBwVV0EHG4XlNabO_CtSeIf17iVdRMWZL3eB8XrGSO9fq8r-DbtgJImy6lO9k5ddbI-Y-kH9EmBXkxwUopKJWS0GXi8L84uhHqrB8j2fltGHvXBBN3Ct5Fx-vQD010OXgv3cYN7k4HFMZLxjjblqUACQMCzoBzcINmWH5OmKjkiaYjc2PXCyDqdiYfI9_meH0BilzU"
