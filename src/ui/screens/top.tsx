/** The screen at the top of the navigator's stack. */
import { WayUpContext } from "../components/screen.tsx"
import type { StageProps } from "../components/stage.tsx"
import type { AppScene } from "../navigator.ts"
import type { SceneProps } from "../scene.ts"
import { type HomeProps, HomeScreen } from "./home.tsx"
import { LessonScreen } from "./lesson.tsx"
import { RunScreen } from "./run.tsx"
import { SearchScreen } from "./search.tsx"
import { TalkScreen } from "./talk.tsx"

interface TopProps extends SceneProps<AppScene> {
  /** The listeners of the screens that use the mouse. */
  readonly homeMouse?: Omit<HomeProps, keyof SceneProps>
  readonly runMouse?: Omit<StageProps, keyof SceneProps>
}

const Content = ({ scene: top, homeMouse, runMouse, ...size }: TopProps) => {
  switch (top._tag) {
    case "home":
      return <HomeScreen scene={top.scene} {...size} {...homeMouse} />
    case "run":
      return <RunScreen scene={top.scene} {...size} {...runMouse} />
    case "lesson":
      return <LessonScreen scene={top.scene} {...size} />
    case "talk":
      return <TalkScreen scene={top.scene} {...size} />
    case "search":
      return <SearchScreen scene={top.scene} {...size} />
  }
}

export const TopScreen = (props: TopProps) => (
  <WayUpContext value={props.scene.wayUp}>
    <Content {...props} />
  </WayUpContext>
)
