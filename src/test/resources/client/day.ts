// A day's work with a client that is generated from /skep/v1/openapi.json. It has no casts: each
// field that it reads or sends is known to the compiler from that document.
import assert from "node:assert/strict";
import type { components } from "./schema.js";
import { connect, messages, ok } from "./skep.ts";

type Schemas = components["schemas"];
type Event = Schemas["Event"];

const api = connect(process.env.SKEP_TOKEN ?? "");
const web = { id: "web" };

/** Follows the events of the service after an index, until the function finds something in one. */
async function follow<T>(after: number, find: (event: Event) => T | false): Promise<T> {
  const query = { service: "web", after, follow: true };
  const stream = await ok(api.GET("/skep/v1/events", { params: { query }, parseAs: "stream" }));
  for await (const event of messages<Event>(stream)) {
    const found = find(event);
    if (found !== false) return found;
  }
  throw new Error("the stream has ended");
}

function running(count: number) {
  const tasks = new Set<string>();
  return follow(
    0,
    (event) =>
      event.event === "TaskStatusChanged" &&
      event.data.status.State === "running" &&
      tasks.add(event.id).size === count,
  );
}

function rolledOut(after: number, state: string) {
  return follow(
    after,
    (event) => event.event === "UpdateStatusChanged" && event.data.status.State === state,
  );
}

function inspect() {
  return ok(api.GET("/services/{id}", { params: { path: web } }));
}

/** Changes the spec, and returns the version before. */
async function update(change: (spec: Schemas["ServiceSpec"]) => void, dryRun = false) {
  const { Spec, Version } = await inspect();
  change(Spec);
  const params = { path: web, query: { version: Version.Index, dryRun } };
  const answer = await ok(api.POST("/services/{id}/update", { params, body: Spec }));
  return { before: Version.Index, answer };
}

function container(spec: Schemas["ServiceSpec"]) {
  assert(spec.TaskTemplate?.ContainerSpec);
  return spec.TaskTemplate.ContainerSpec;
}

async function deploy() {
  const secret = await ok(
    api.POST("/secrets/create", { body: { Name: "key", Data: btoa("hush") } }),
  );
  const File = { Name: "key", UID: "0", GID: "0", Mode: 0o400 };
  const body: Schemas["ServiceSpec"] = {
    Name: "web",
    Mode: { Replicated: { Replicas: 2 } },
    UpdateConfig: { Parallelism: 0, Monitor: 1e6 },
    RollbackConfig: { Parallelism: 0, Monitor: 1e6 },
    TaskTemplate: {
      ContainerSpec: {
        Image: "a:1",
        Env: ["TIMEOUT=30"],
        Secrets: [{ SecretID: secret.ID, SecretName: "key", File }],
      },
    },
  };
  const params = { header: { "Idempotency-Key": "deploy-1" } };
  const created = await ok(api.POST("/services/create", { params, body }));
  assert.deepEqual(await ok(api.POST("/services/create", { params, body })), created);
  await running(2);
}

async function scale() {
  const three = (spec: Schemas["ServiceSpec"]) => (spec.Mode = { Replicated: { Replicas: 3 } });
  const { answer: plan } = await update(three, true);
  assert.deepEqual(plan.tasks?.map((task) => task.action).sort(), ["keep", "keep", "start"]);

  await update(three);
  await running(3);
  const [listed] = await ok(api.GET("/services", { params: { query: { status: true } } }));
  assert.equal(listed?.ServiceStatus?.RunningTasks, 3);
}

async function askWhy() {
  const path = { kind: "task", id: "web.1" } as const;
  const chain = await ok(api.GET("/skep/v1/why/{kind}/{id}", { params: { path } }));
  assert(Array.isArray(chain));
  const origin = chain.at(-1);
  assert(origin?.event === "ServiceCreated");
  assert.equal(container(origin.data.spec).Image, "a:1");
  assert.match(origin.principal, /alice/);

  const query = { told: true };
  const story = await ok(api.GET("/skep/v1/why/{kind}/{id}", { params: { path, query } }));
  assert("because" in story && story.because.some((line) => line.text.includes("created web")));
  const placed = await ok(api.GET("/skep/v1/tasks/{id}/explain", { params: { path } }));
  assert.deepEqual(
    placed.nodes.map((node) => node.chosen),
    [true],
  );
}

async function updateAndRollBack() {
  const { before } = await update((spec) => (container(spec).Env = ["TIMEOUT=3"]));
  await rolledOut(before, "completed");
  const { revisions } = await ok(
    api.GET("/skep/v1/services/{id}/revisions", { params: { path: web } }),
  );
  assert.deepEqual(
    revisions.map((each) => container(each.spec).Env),
    [["TIMEOUT=30"], ["TIMEOUT=30"], ["TIMEOUT=3"]],
  );

  const params = { path: web, query: { revision: 2 } };
  await ok(api.POST("/skep/v1/services/{id}/rollback", { params }));
  await rolledOut(before, "rollback_completed");
  assert.deepEqual(container((await inspect()).Spec).Env, ["TIMEOUT=30"]);

  const query = { asOf: String(revisions[2]?.index) };
  const past = await ok(api.GET("/services/{id}", { params: { path: web, query } }));
  assert.deepEqual(container(past.Spec).Env, ["TIMEOUT=3"]);
}

async function undo() {
  const { before } = await update((spec) => (spec.Labels = { owner: "nobody" }));
  const cause = await follow(before, (event) => event.event === "ServiceUpdated" && event.cause);
  const request = cause.split(/[: ]/).slice(1, 2);
  const plan = await ok(api.GET("/skep/v1/undo", { params: { query: { request } } }));
  assert.deepEqual(plan.conflicts, []);
  const [step] = plan.steps;
  assert(step?.body && "TaskTemplate" in step.body);
  const version = Number(new URLSearchParams(step.path.split("?")[1]).get("version"));
  const params = { path: { id: step.id }, query: { version } };
  await ok(api.POST("/services/{id}/update", { params, body: step.body }));
  assert.deepEqual((await inspect()).Spec.Labels, {});
}

async function subscribe() {
  const body: Schemas["SubscriptionRequest"] = { name: "deploys", types: ["service"], after: 0 };
  const path = { id: (await ok(api.POST("/skep/v1/subscriptions", { body }))).id };
  const next = async () => {
    const batch = await ok(
      api.GET("/skep/v1/subscriptions/{id}/events", {
        params: { path, query: { limit: 1 } },
        headers: { Accept: "application/cloudevents-batch+json" },
      }),
    );
    assert(Array.isArray(batch) && batch[0]);
    return batch[0];
  };
  const first = await next();
  assert.equal(first.type, "io.skep.service-created.v1");
  assert.deepEqual(await next(), first);
  const query = { index: first.data.index };
  await ok(api.POST("/skep/v1/subscriptions/{id}/ack", { params: { path, query } }));
  assert.equal((await next()).data.event, "ServiceUpdated");
  await ok(api.DELETE("/skep/v1/subscriptions/{id}", { params: { path } }));
}

async function watch() {
  const metrics = await ok(api.GET("/skep/v1/metrics", { parseAs: "text" }));
  assert.match(metrics, /^skep_/m);
  const overview = await ok(api.GET("/skep/v1/overview"));
  assert("rows" in overview);
  assert.deepEqual(
    Object.values(overview.rows).flatMap((row) => (row?.kind === "service" ? [row.replicas] : [])),
    [3],
  );
  const { weeks } = await ok(api.GET("/skep/v1/stats", { params: { query: { service: "web" } } }));
  assert(weeks.some((week) => week.updates > 0));

  const { error, response } = await api.GET("/services/{id}", { params: { path: { id: "none" } } });
  assert.equal(response.status, 404);
  assert.match(error?.message ?? "", /none not found/);
}

async function inviteAHost() {
  const { id } = await ok(api.POST("/skep/v1/tokens", { body: { ttlSeconds: 3600, uses: 1 } }));
  const open = async () =>
    (await ok(api.GET("/skep/v1/tokens"))).tokens.filter((each) => each.open).length;
  assert.equal(await open(), 1);
  await ok(api.DELETE("/skep/v1/tokens/{id}", { params: { path: { id } } }));
  assert.equal(await open(), 0);
}

async function removeWithApproval() {
  await ok(api.POST("/skep/v1/access/grants", { body: { subject: "bob", roles: ["admin"] } }));
  const { token } = await ok(
    api.POST("/skep/v1/access/credentials", { body: { subject: "bob", ttlSeconds: 3600 } }),
  );
  assert(token);
  const bob = connect(token);
  await ok(api.POST("/skep/v1/access/protection", { body: { rules: ["delete:service"] } }));

  const remove = () => api.DELETE("/services/{id}", { params: { path: web } });
  assert.equal((await remove()).response.status, 403);
  const [waiting] = await ok(bob.GET("/skep/v1/access/approvals"));
  assert.equal(waiting?.subject, "alice");
  await ok(bob.POST("/skep/v1/access/approvals/{id}", { params: { path: { id: waiting.id } } }));
  await ok(remove());
  assert.deepEqual(await ok(api.GET("/services")), []);
}

/** Never called: the compiler must refuse each of these lines. */
export function mistakes(event: Event) {
  // @ts-expect-error: replicas are a number
  api.POST("/services/create", { body: { Mode: { Replicated: { Replicas: "2" } } } });
  // @ts-expect-error: the revision is missing
  api.POST("/skep/v1/services/{id}/rollback", { params: { path: web } });
  // @ts-expect-error: there is no such kind
  api.GET("/skep/v1/events", { params: { query: { type: ["pod"] } } });
  // @ts-expect-error: this type of event has no spec
  return event.event === "TaskDesired" && event.data.spec;
}

for (const step of [
  deploy,
  scale,
  askWhy,
  updateAndRollBack,
  undo,
  subscribe,
  watch,
  inviteAHost,
  removeWithApproval,
]) {
  await step();
  console.log(step.name);
}
