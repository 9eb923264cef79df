/** The entry point for exported pages and images: the cluster view without a terminal. The code calls the cluster view the "stage". */
export { Film, frameMillis, type Shot } from "./film.ts"
