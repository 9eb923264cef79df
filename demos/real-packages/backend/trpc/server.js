import { serve } from "./router.js"

serve({ port: 3000 })
