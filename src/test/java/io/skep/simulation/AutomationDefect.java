package io.skep.simulation;

import java.util.List;
import java.util.stream.Stream;

/** Defects of automation: at least one for each of its laws, with the law that must detect it. */
record AutomationDefect(String law, Mutation mutation) {
  private static final String TWICE = "no run happens twice, or before it is due";
  private static final String LOST = "no due run is lost";
  private static final String UNCHANGED = "deploying an unchanged stack changes nothing";
  private static final String ROLLBACK = "a rollback takes back the last change of the application";

  static List<AutomationDefect> all() {
    return Stream.concat(ofRuns(), ofChanges()).toList();
  }

  private static AutomationDefect of(String name, String law, String file, String text, String by) {
    return new AutomationDefect(law, Mutation.of(name, file, text, by));
  }

  private static Stream<AutomationDefect> ofRuns() {
    return Stream.of(
        afterFailover("cron fires twice after a failover", TWICE, "office.minusSeconds(60)"),
        afterFailover("cron forgets what was due before a failover", LOST, "office"),
        of(
            "a clock that goes back repeats runs",
            TWICE,
            "model/spec/Schedule",
            ".compareTo(CLOCK_CORRECTION_THRESHOLD) > 0",
            ".isPositive()"),
        of(
            "a job runs twice when daylight saving ends",
            TWICE,
            "model/spec/Schedule",
            "start = start.isBefore(beforeTransition) ? beforeTransition : start;",
            ""),
        of(
            "a job misses the night in which daylight saving begins",
            LOST,
            "model/spec/Schedule",
            "return Optional.of(from);",
            ""),
        of(
            "a schedule does not wait for the present run",
            "automation does not interrupt a run",
            "automation/CronPlanner",
            "JobRuns.isInProgress(view, id, now, limits)",
            "false"),
        of(
            "a run starts while the one before it stops",
            "runs do not overlap",
            "orchestrator/JobPlan",
            "mustWait |= !context.hasStopped(task);",
            ""));
  }

  /** A planner that ignores the runs of earlier leaders, and goes on from this time instead. */
  private static AutomationDefect afterFailover(String name, String law, String from) {
    String file = "automation/CronPlanner";
    return new AutomationDefect(
        law,
        Mutation.of(
                name,
                file,
                "if (entry == null || due == null || due.isAfter(now)) {",
                "if (office == null) { office = now; seen = view.index(); }"
                    + "if (due != null && entry.desiredIndex() <= seen) {"
                    + ("  due = Schedule.of(entry.value().spec()).get().nextAfter("
                        + from
                        + ").get(); }")
                    + "if (entry == null || due == null || due.isAfter(now)) {")
            .and(
                file,
                "private final Limits limits;",
                "private final Limits limits; private Instant office; private long seen;"));
  }

  private static Stream<AutomationDefect> ofChanges() {
    return Stream.of(
        of(
            "a deploy goes below the minimum",
            "replicas stay within their limits",
            "entity/service/AutomatedSpecs",
            "bounds.clamp(replicas)",
            "Math.min(bounds.max(), replicas)"),
        of(
            "an autoscaled service cannot be scaled to 0",
            "a user's replicas hold within the limits, and so does 0",
            "entity/service/AutomatedSpecs",
            "explicit == null || explicit.equals(repeated)",
            "explicit == null || explicit == 0 || explicit.equals(repeated)"),
        of(
            "a deploy without replicas resets the autoscaler's",
            UNCHANGED,
            "entity/service/AutomatedSpecs",
            "requested == null ? current.replicas().orElse(1L) : requested",
            "explicitReplicas(update.spec()) == null ? 1 : requested == null ?"
                + " current.replicas().orElse(1L) : requested"),
        of(
            "an unchanged deploy runs a scheduled job",
            UNCHANGED,
            "entity/service/ServiceUpdates",
            "if (automated && next.equals(current)",
            "if (automated && next.equals(current) && !current.runsToCompletion()"),
        takenBack("a rollback takes back a scaling", "SCALING"),
        takenBack("a rollback takes back a run", "RUN"),
        takenBack("a rollback takes back a rebalance", "REBALANCE"),
        of(
            "a rollback brings back old replicas",
            "a rollback keeps the autoscaler's replicas",
            "entity/service/AutomatedSpecs",
            "withReplicas(earlier, service.spec().replicas().orElse(1L))",
            "clampToAutoscaling(earlier)"),
        of(
            "a digest that was rolled back is tried again",
            "a rolled-back digest is not retried",
            "automation/ImagePlan",
            "rolledBackDigests().contains(digest)",
            "rolledBackDigests().contains(service.name())"));
  }

  private static AutomationDefect takenBack(String name, String kind) {
    return of(
        name,
        ROLLBACK,
        "entity/service/Automatic",
        "return this == IMAGE;",
        "return this == IMAGE || this == " + kind + ";");
  }
}
