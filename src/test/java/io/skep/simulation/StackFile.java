package io.skep.simulation;

import io.skep.model.spec.Replicated;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a stack file says about one service.
 *
 * @param replicas null if it names none
 */
record StackFile(Specs specs, Map<String, String> labels, @Nullable Long replicas) {
  /** Returns a random one; most ask for some automation. */
  static StackFile random(String name, Chance chance) {
    boolean job = chance.below(5) < 2;
    Specs specs;
    do {
      specs = new RandomSpecs(chance).service(name);
    } while (RandomSpecs.isJob(specs.mode()) != job);
    // A task that finds no node holds up a run or an update, and with it most of automation.
    if (chance.below(4) > 0) {
      specs = specs.placement(null).reserving(0, 0).endpoint(null);
    }
    StackFile file = new StackFile(specs, Map.of(), null);
    return file.withImage(chance).withReplicas(chance).withLabels(chance);
  }

  boolean isJob() {
    return RandomSpecs.isJob(specs.mode());
  }

  StackFile withImage(Chance chance) {
    String image =
        switch (chance.below(6)) {
          case 0 -> new RandomSpecs(chance).image(isJob());
          case 1, 2, 3 -> isJob() ? chance.any("job:1", "job:2") : chance.any("web:1", "web:2");
          default -> isJob() ? Images.TRACKED_JOB : Images.TRACKED_SERVICE;
        };
    return new StackFile(specs.image(image), labels, replicas);
  }

  StackFile withReplicas(Chance chance) {
    return new StackFile(specs, labels, chance.half() ? null : Long.valueOf(chance.below(7)));
  }

  StackFile withLabels(Chance chance) {
    return new StackFile(specs, labels(specs.build(), chance), replicas);
  }

  StackFile scheduled(Timetable timetable) {
    Map<String, String> more = new TreeMap<>(labels);
    more.put(Timetable.LABEL, timetable.text);
    more.put(Timetable.LABEL + ".timezone", Timetable.ZONE.getId());
    return new StackFile(specs, more, replicas);
  }

  /** Returns random labels of automation that suit a spec. */
  static Map<String, String> labels(ServiceSpec spec, Chance chance) {
    Map<String, String> labels = new TreeMap<>();
    if (spec.image().startsWith(Images.REGISTRY) ? chance.below(4) > 0 : chance.below(10) == 0) {
      labels.put(ChangeLaws.TRACK, chance.any("2s", "10s"));
    }
    if (spec.runsToCompletion() && chance.below(8) > 0) {
      labels.put(
          Timetable.LABEL,
          (chance.half() ? Timetable.EVERY_10_SECONDS : chance.any(Timetable.values())).text);
      labels.put(Timetable.LABEL + ".timezone", Timetable.ZONE.getId());
    }
    if (spec.replicas().isPresent() && chance.below(4) > 0) {
      int min = 1 + chance.below(2);
      labels.put(ChangeLaws.MIN, String.valueOf(min));
      labels.put(ChangeLaws.MAX, String.valueOf(min + 1 + chance.below(3)));
      labels.put("io.skep.autoscale.cpu", String.valueOf(Surroundings.TARGET));
      labels.put("io.skep.autoscale.cooldown", chance.any("1s", "5s"));
    }
    return labels;
  }

  /** Returns the spec that reaches the service; only an autoscaled one may lack its replicas. */
  ServiceSpec spec() {
    ServiceSpec spec = labeled(specs.build(), labels);
    return spec.replicas().isEmpty()
        ? spec
        : scaled(
            spec, replicas == null && !ChangeLaws.isAutoscaled(spec) ? Long.valueOf(1) : replicas);
  }

  static ServiceSpec scaled(ServiceSpec spec, @Nullable Long replicas) {
    return spec.withMode(new ServiceMode(new Replicated(replicas), null, null, null));
  }

  static ServiceSpec labeled(ServiceSpec spec, Map<String, String> labels) {
    return new ServiceSpec(
        spec.name(),
        labels,
        spec.taskTemplate(),
        spec.mode(),
        spec.updateConfig(),
        spec.rollbackConfig(),
        spec.networks(),
        spec.endpointSpec());
  }

  /** Returns the spec with this counter of forced updates. */
  static ServiceSpec forcing(ServiceSpec spec, long counter) {
    TaskSpec task = spec.taskTemplate();
    return spec.withTaskTemplate(
        new TaskSpec(
            task.containerSpec(),
            null,
            null,
            task.resources(),
            task.restartPolicy(),
            task.placement(),
            task.networks(),
            task.logDriver(),
            counter,
            task.runtime()));
  }
}
