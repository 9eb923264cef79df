/** The screen of `npm start`, `run --tui` and `replay --tui`. */
import { CardPage } from "../components/card.tsx"
import { Header } from "../components/header.tsx"
import { OverlayBody } from "../components/overlay.tsx"
import { Screen } from "../components/screen.tsx"
import { Stage, type StageProps } from "../components/stage.tsx"

export const RunScreen = ({ scene, width, height, ...mouse }: StageProps) => {
  const { overlay, card, hints, mode } = scene
  const body = { scene, width, height: height - 2 }
  return (
    <Screen width={width} height={height} keys={overlay?.hint ?? hints}>
      {card && !overlay ? (
        <CardPage {...card} width={width} height={height - 1} />
      ) : (
        <>
          <Header scene={scene} width={width} />
          {overlay ? (
            <OverlayBody {...body} overlay={overlay} />
          ) : (
            <Stage {...body} {...(mode !== "working" && mouse)} />
          )}
        </>
      )}
    </Screen>
  )
}
