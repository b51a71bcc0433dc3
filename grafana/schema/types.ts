// Grafana's published types, joined: its Panel leaves open what depends on the type of a panel.
import type * as grafana from '@grafana/schema';
import type * as heatmap from 'panels/heatmap/panelcfg/x/HeatmapPanelCfg_types.gen';
import type * as stat from 'panels/stat/panelcfg/x/StatPanelCfg_types.gen';
import type * as timeline from 'panels/statetimeline/panelcfg/x/StateTimelinePanelCfg_types.gen';
import type * as table from 'panels/table/panelcfg/x/TablePanelCfg_types.gen';
import type * as timeseries from 'panels/timeseries/panelcfg/x/TimeSeriesPanelCfg_types.gen';

/** In JSON, the members of an enum are strings. */
type Json<T> = T extends string ? `${T}` : T extends object ? { [K in keyof T]: Json<T[K]> } : T;

/** Grafana fills in the defaults of a panel's options. */
type Optional<T> = T extends object ? { [K in keyof T]?: Optional<T[K]> } : T;

/** An override of any option that a type of panel has for its fields. */
type CustomProperty<T> = { [K in keyof T & string]: { id: `custom.${K}`; value: T[K] } }[keyof T & string];

/** An override of a table's column, or of a graph's line. */
type Property =
  | { id: 'unit' | 'noValue'; value: string }
  | { id: 'decimals' | 'max'; value: number }
  | { id: 'thresholds'; value: grafana.ThresholdsConfig }
  | { id: 'color'; value: grafana.FieldColor }
  | { id: 'mappings'; value: grafana.ValueMapping[] }
  | CustomProperty<timeseries.FieldConfig>
  | CustomProperty<grafana.TableFieldOptions>;

type Panel<Type, Options, Custom> = Omit<grafana.Panel, 'type' | 'options' | 'fieldConfig'> & {
  type: Type;
  options: Optional<Options>;
  fieldConfig: {
    defaults: Omit<grafana.FieldConfig, 'custom'> & { custom?: Optional<Custom> };
    overrides: { matcher: grafana.MatcherConfig; properties: Property[] }[];
  };
};

type AnyPanel =
  | grafana.RowPanel
  | Panel<'heatmap', heatmap.Options, heatmap.FieldConfig>
  | Panel<'stat', stat.Options, never>
  | Panel<'state-timeline', timeline.Options, timeline.FieldConfig>
  | Panel<'table', table.Options, grafana.TableFieldOptions>
  | Panel<'timeseries', timeseries.Options, timeseries.FieldConfig>;

export type Dashboard = Json<Omit<grafana.Dashboard, 'panels'> & { panels: AnyPanel[] }>;
