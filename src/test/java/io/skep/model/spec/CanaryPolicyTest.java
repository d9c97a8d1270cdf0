package io.skep.model.spec;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.validation.ServiceSpecs;
import io.skep.simulation.Specs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which labels and which services are refused. */
final class CanaryPolicyTest {
  private static final ServiceSpec WEB = Specs.replicated("web", 2).build();

  @ParameterizedTest
  @CsvSource({
    "io.skep.canary,-1,a number",
    "io.skep.canary,10%,a number",
    "io.skep.canary,'',a number",
    "io.skep.canary,99999999999999999999,a number",
    "io.skep.canary.promote-after,10,a duration",
    "io.skep.canary.deadline,0s,a duration",
    "io.skep.canary.deadline,1m,longer than",
    "io.skep.canary.promote_after,1m,io.skep.canary.promote-after"
  })
  void aBadLabelIsRefusedUnlessTheServiceHasItAlready(String key, String value, String expected) {
    ServiceSpec spec = WEB.withLabel(CanaryPolicy.PROMOTE_AFTER_LABEL, "1m").withLabel(key, value);
    assertThat(ServiceSpecs.validate(null, spec).orElseThrow().message())
        .contains(key, "(expected: " + expected);
    assertThat(ServiceSpecs.validate(spec, spec.withImage("other"))).isEmpty();
  }

  @Test
  void onlyReplicasWithoutDataOfTheirOwnHaveCanaries() {
    ServiceSpec database = Specs.replicated("db", 1).mounting(Specs.volume("data"));
    assertThat(fault(Specs.global("agent").build())).contains("a global service");
    assertThat(fault(Specs.job("job", 1, 1).build())).contains("a job");
    assertThat(fault(database)).contains("both write to volume", "data");
    assertThat(fault(database.withLabel(DataPolicy.LABEL, "freely"))).isEmpty();
    assertThat(ServiceSpecs.validate(null, database.withLabel(CanaryPolicy.LABEL, "0"))).isEmpty();
  }

  private static String fault(ServiceSpec spec) {
    return ServiceSpecs.validate(null, spec.withLabel(CanaryPolicy.LABEL, "1"))
        .map(SpecFault::message)
        .orElse("");
  }
}
