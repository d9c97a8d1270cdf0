// What the daemon answers, as far as the page reads it. Times are milliseconds since 1970 unless
// they are strings. openapi.json has the whole schemas.

export type HealthState = "failing" | "degraded" | "changing" | "healthy" | "idle";

export interface Verdict {
  state: HealthState;
  /** 0 is the worst. */
  rank: number;
  code: string;
  reason: string;
  task?: string;
}

export interface Task {
  kind: "task";
  id: string;
  name: string;
  service: string;
  slot: number;
  node: string;
  host: string;
  image: string;
  state: string;
  wanted: boolean;
  failed: boolean;
  error: string | null;
  time: number;
  revision?: number;
  exitCode?: number;
}

export interface Canaries {
  revision: number;
  stableRevision: number;
  wanted: number;
  healthy: number;
  ready: boolean;
  promotesAt?: number;
  deadline?: number;
}

export interface Service {
  kind: "service";
  id: string;
  name: string;
  image: string;
  stack?: string;
  mode: string;
  job: boolean;
  revision: number;
  replicas?: number;
  running: number;
  desired: number;
  completed?: number;
  nextRun?: number;
  update?: string;
  canaries?: Canaries;
  failedDeployment?: string;
  displayHealth?: Verdict;
  health: Verdict;
  /** Added by the page, the newest first. */
  tasks: Task[];
}

export interface Node {
  kind: "node";
  id: string;
  name: string;
  role: string;
  availability: string;
  state: string;
  cpus?: number;
  memory?: number;
  reservedCpus: number;
  reservedMemory: number;
  /** Counts also the tasks that the user may not read. */
  tasks: number;
  health: Verdict;
  /** Added by the page: the readable tasks that are meant to run here. */
  placed: Task[];
  /** Added by the page: those that are no longer meant to, and whose end it has not reported. */
  leaving: Task[];
  message: string | null;
  conditions?: { summary: string; message: string; since?: number }[];
}

export interface Host {
  id: string;
  missing?: string;
  downSince?: number;
  load?: number[];
  memory?: { used: number; total: number };
  disks?: { path: string; used: number; available: number }[];
}

export type Row = Task | Service | Node;
export type Stacks = Record<string, { services: number; health: Verdict; displayHealth?: Verdict }>;

export interface Swarm {
  index: number;
  /** The worst first. */
  services: Service[];
  nodes: Node[];
  stacks: Stacks;
  serviceById: Map<string, Service>;
  /** Only of a past swarm. */
  time?: number;
}

export interface ServiceReport {
  nodes: number;
  constraints: { constraint: string; nodes: number }[];
  may: string[];
  rollbackTo?: number;
  env: { name: string; value: string; masked: boolean }[];
  command: string[];
}

export type Samples = (number | null)[];
export type Quantity = "cpu" | "memory";

export interface Mark {
  time: number;
  kind: "deploy" | "failure";
  text: string;
}

export interface Usage {
  from: number;
  to: number;
  step: number;
  times: number[];
  series: ({ id: string; name: string } & Record<Quantity, Samples>)[];
  total: Record<Quantity, Samples>;
  limit?: Partial<Record<Quantity, number>>;
  reservation?: Partial<Record<Quantity, number>>;
  marks: Mark[];
  missing: { node: string; reason: string }[];
}

export interface Run {
  revision: number;
  started: number;
  ended?: number;
  state: "running" | "completed" | "failed" | "replaced";
  scheduled: boolean;
  completed: number;
  failed: number;
  wanted: number;
  error?: string;
  tasks: string[];
}

export interface Line {
  time: string;
  task: string;
  name?: string;
  stream: string;
  text: string;
}

export interface Lines {
  lines: Line[];
  older?: string;
  missing?: { task: string; reason: string }[];
}

export interface Domain {
  domain: string;
  service: string;
  certificate: { state: string; summary: string };
}

export interface Named {
  id: string;
  name: string;
}

export interface Resource {
  id?: string;
  name: string;
  driver?: string;
  stack?: string;
  created?: number;
  subnets?: string[];
  users: Named[];
  others?: number;
  nodes?: Named[];
  volume?: ClusterVolume;
  /** Of a local volume: one for each node on which it is in use. */
  copies?: LocalVolume[];
}

export interface VolumeCopy {
  name: string;
  node: Named & { state: string };
  state: string;
  bytes?: number;
}

export interface LocalVolume extends VolumeCopy {
  policy: string;
  users: { service: string; name: string; exists: boolean }[];
  oldCopies: (VolumeCopy & { left: boolean })[];
  problem: string;
  next: string[];
  lastBackup?: string;
  /** Missing if a manager of an earlier release has answered. */
  needsBackup?: boolean;
}

export interface ClusterVolume {
  id: string;
  name: string;
  driver: string;
  group?: string;
  scope: string;
  sharing: string;
  type: string;
  availability: string;
  state: string;
  createdAt: string;
  nodes: (Named & { phase: string; since: string; presumed: boolean; tasks: (Named & { writes: boolean })[] })[];
  slots: string[];
  services: Named[];
  problems: string[];
}

export type Resources = Record<string, Resource[]>;

export interface SwarmEvent {
  index: number;
  time: string;
  kind: string;
  id: string;
  principal: string;
  cause: string;
  approver?: string;
  told: { by: string; subject: string; what: string };
}

export interface TimelineEntry {
  index: number;
  time: number;
  kind: string;
  role: "action" | "failure" | "outcome" | "routine";
  by: string;
  subject: string;
  what: string;
  series?: string;
  /** The events that were left out right before it. */
  routine: number;
}

export interface TimelinePage {
  after: number;
  until: number;
  more: boolean;
  /** The events that were left out after the newest entry. */
  routine: number;
  oldest: { index: number; time: number };
  entries: TimelineEntry[];
}

export interface Story {
  subject: string;
  reason: string;
  next: string[];
  because: { time: string; text: string }[];
}

export interface NodeFit {
  hostname: string;
  fits: boolean;
  filters: { filter: string; passes: boolean; reason?: string }[];
}

export interface Output {
  task: string;
  revision: number;
  hostname: string;
  time: string;
  error: string;
  lines: { text: string }[];
  cut: boolean;
  healthCheck: string | null;
  note: string | null;
}

export interface Change {
  /** The change in words, with credentials masked. */
  text: string;
}

export interface Revision {
  revision: number;
  time: string;
  principal: string;
  cause: string;
  changed: string;
  differences: Change[];
  approver?: string;
  superseded?: boolean;
  sameAs?: number;
  spec: unknown;
  updateStatus?: { State: string; Message?: string };
  folded?: { firstRevision: number; firstTime?: string };
}

export interface Plan {
  service: { name: string };
  differences?: Change[];
  seconds: number;
  moves: { action: string; slot: number; name?: string; warning?: string; canary?: boolean }[];
  tasks: { slot: number; error?: string }[];
}

export interface DrainPlan {
  services: Plan[];
  deployments?: { stack: string; withData: string[] }[];
  leavesData: string[];
}

export interface PlannedMovePart {
  slots: string[];
  volumes: { name: string; bytes: number }[];
  to?: Named;
  freeAfter?: number;
  replaces?: string[];
  refusal?: string;
}

export interface DataMove {
  id: string;
  from: Named;
  phase: string;
  part: number;
  parts: { slots: string[]; to: Named; moved: boolean }[];
  drain: boolean;
  waitsFor: string;
  problem: string;
  progress?: { bytes: number; total: number };
}

export interface Deployment {
  id: string;
  stack: string;
  state: "running" | "rolling_back" | "succeeded" | "rolled_back" | "failed";
  message: string;
  commit: string;
  by: string;
  approver?: string;
  undoes?: string;
  operation?: "stop" | "start" | "restart";
  startedAt: string;
  endedAt?: string;
  reason?: string;
  failedService?: string;
  /** Missing if a leader of an earlier release has answered. */
  progress?: { done: number; total: number };
}

export interface DeploymentStep {
  name: string;
  action: string;
  state: string;
  detail: string;
}

export interface WholeDeployment extends Deployment {
  labels?: Record<string, string>;
  services: DeploymentStep[];
  images?: { name: string; state: string }[];
  problems: string[];
  keptVolumes?: string[];
}

export interface DeploymentPlan {
  plan: string;
  changes: boolean;
  whole: boolean;
  needsApproval?: boolean;
  refusals: string[];
  warnings?: string[];
  objects: { action: string; kind: string; name: string }[];
  services: {
    name: string;
    action: string;
    differences: Change[];
    moves: Plan["moves"];
    pending: Plan["tasks"];
  }[];
}

export interface Approval {
  id: string;
  subject: string;
  request: string;
  approver: string | null;
  changes: string[];
  state: "pending" | "approved" | "used" | "withdrawn" | "rejected";
  endedBy?: string;
  reason?: string;
  asked: string;
  expires: string;
  mayApprove: boolean;
  mayWithdraw: boolean;
}

/** One of the tabs of the page. */
export interface View {
  view(): unknown;
  /** Selects the next or the previous entry. */
  move(by: number): void;
}
