import { Maximize, ZoomIn, ZoomOut } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { Button } from '../../components';

const STEP = 1.25;
const MAX_SCALE = 2.5;
// The first view scrolls rather than shrinking text below this scale.
const READABLE_SCALE = 0.7;

interface Props {
  label: string;
  width: number;
  height: number;
  /** The point to show first if the drawing does not fit. */
  start?: { x: number; y: number };
  legend: ComponentChildren;
  /** SVG content. */
  children: ComponentChildren;
}

/** A drawing that can be zoomed, scrolled and dragged. */
export function Viewport({ label, width, height, start, legend, children }: Props) {
  const frame = useRef<HTMLDivElement>(null);
  const [room, setRoom] = useState({ width, height });
  const [zoom, setZoom] = useState<number | 'fit'>();
  useLayoutEffect(() => {
    const element = frame.current!;
    const measure = () =>
      setRoom({
        width: element.offsetWidth || Infinity,
        height: Math.max(320, innerHeight * 0.62),
      });
    measure();
    addEventListener('resize', measure);
    return () => removeEventListener('resize', measure);
  }, []);

  const fit = Math.min(1, room.width / width, room.height / height);
  const scale = zoom === 'fit' ? fit : (zoom ?? Math.max(fit, READABLE_SCALE));
  const zoomBy = (factor: number) =>
    setZoom(Math.max(Math.min(fit, 0.5), Math.min(MAX_SCALE, scale * factor)));

  // Zooming keeps the centre of the view in place.
  const centre = useRef(start && { x: start.x / width, y: start.y / height });
  const remember = () => {
    const { scrollLeft, scrollTop, clientWidth, clientHeight, scrollWidth, scrollHeight } =
      frame.current!;
    const x = (scrollLeft + clientWidth / 2) / scrollWidth;
    centre.current = { x, y: (scrollTop + clientHeight / 2) / scrollHeight };
  };
  useLayoutEffect(() => {
    const element = frame.current!;
    if (!centre.current) return;
    element.scrollLeft = centre.current.x * element.scrollWidth - element.clientWidth / 2;
    element.scrollTop = centre.current.y * element.scrollHeight - element.clientHeight / 2;
  }, [zoom, room.width]);

  function drag(event: PointerEvent) {
    if (event.pointerType !== 'mouse' || event.buttons !== 1) return;
    frame.current!.scrollBy(-event.movementX, -event.movementY);
  }
  return (
    <div>
      <div
        class="deps-frame"
        ref={frame}
        style={{ maxHeight: `${room.height + 1}px` }}
        onScroll={remember}
        onPointerMove={drag}
      >
        <svg
          role="group"
          aria-label={label}
          viewBox={`0 0 ${width} ${height}`}
          width={Math.floor(width * scale)}
          height={Math.floor(height * scale)}
        >
          {children}
        </svg>
      </div>
      <div class="row deps-footer">
        {legend}
        <div class="row" role="group" aria-label="Zoom" onClickCapture={remember}>
          <span class="muted small">{Math.round(scale * 100)}%</span>
          <Button small icon={ZoomOut} label="Zoom out" onClick={() => zoomBy(1 / STEP)} />
          <Button small icon={ZoomIn} label="Zoom in" onClick={() => zoomBy(STEP)} />
          <Button small icon={Maximize} onClick={() => setZoom('fit')}>
            Fit
          </Button>
        </div>
      </div>
    </div>
  );
}
