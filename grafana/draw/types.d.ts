import type * as grafana from "@grafana/schema";

export type Panel = grafana.Panel & { id: number; gridPos: grafana.GridPos; collapsed?: boolean; panels?: Panel[] };
export type Dashboard = Omit<grafana.Dashboard, "panels"> & { panels: Panel[] };

export interface Moment {
  name: string;
  /** In milliseconds since 1970. */
  time: number;
  /** What has been done to the cluster, and when in UTC. */
  truth: string;
  /** The brokers that are in trouble, or have been. */
  brokers: number[];
}

/** What a panel shows in the browser. */
export interface Seen {
  id: number;
  title: string;
  type: string;
  /** The distance of its lower edge from the top of the window. */
  bottom: number;
  isFolded: boolean;
  /** Whether Grafana's libraries have the component for this type. */
  isDrawn: boolean;
  hasData: boolean;
  errors: string[];
  /** Those that are in view, wholly or in part. */
  texts: { text: string; size: number; isCut: boolean }[];
  series: { name: string; color: string; max: number }[];
  legend?: { shown: string[]; hidden: string[]; isSortedByValue: boolean };
  table?: { frames: number; columns: string[]; hiddenColumns: string[]; rows: string[][]; sortBy: grafana.TableSortByFieldState[]; isSortedBefore: boolean };
}

/** One dashboard at one moment and width. */
export interface View {
  dashboard: string;
  moment: Moment;
  width: number;
  panels: Seen[];
}

declare global {
  interface Window {
    /** Draws a dashboard with the time range and the variables of a URL's query, and returns the height of the page. */
    draw(dashboard: Dashboard, query: string, opensRows: boolean): Promise<number>;
    /** Measures the panels. Chromium leaves out the rows of a table that is outside of the window. */
    observe(): Promise<Seen[]>;
  }
}
