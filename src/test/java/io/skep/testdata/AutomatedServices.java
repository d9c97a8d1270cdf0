package io.skep.testdata;

import io.skep.model.spec.GlobalJob;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.ReplicatedJob;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.Schedule;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import org.jspecify.annotations.Nullable;

/** Specs with the labels of automation. */
public final class AutomatedServices {
  private AutomatedServices() {}

  /** Returns a job of one task with this schedule, which is not restarted. */
  public static ServiceSpec job(String cron) {
    return forced(Specs.service("job", 1), 0)
        .withMode(new ServiceMode(null, null, new ReplicatedJob(1L, 1L), null))
        .withLabel(Schedule.LABEL, cron);
  }

  /** Returns a global job with this schedule. */
  public static ServiceSpec globalJob(String cron) {
    return job(cron).withMode(new ServiceMode(null, null, null, new GlobalJob()));
  }

  /** Returns the spec of a job after so many updates with {@code --force}. */
  public static ServiceSpec forced(ServiceSpec job, long times) {
    RestartPolicy never = new RestartPolicy("none", null, 0L, null);
    return job.withTaskTemplate(
        new TaskSpec(
            Specs.task(job.image()).containerSpec(),
            null,
            null,
            null,
            never,
            null,
            null,
            null,
            times,
            null));
  }

  /** Returns a service that is scaled from 2 to 6 replicas, and names these. */
  public static ServiceSpec scaled(@Nullable Long replicas) {
    return withReplicas(Specs.service("web", 1), replicas)
        .withLabel("io.skep.autoscale.min", "2")
        .withLabel("io.skep.autoscale.max", "6")
        .withLabel("io.skep.autoscale.cpu", "50");
  }

  /** Returns the spec with these replicas. */
  public static ServiceSpec withReplicas(ServiceSpec spec, @Nullable Long replicas) {
    return spec.withMode(new ServiceMode(new Replicated(replicas), null, null, null));
  }
}
