package io.skep.automation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.access.AccessEvent;
import io.skep.model.Sealed;
import io.skep.model.ServiceId;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.ServiceSpec;
import io.skep.simulation.Specs;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which services may be moved. */
final class RebalancingTest {
  private final LoopBench<?, ?> bench = new LoopBench<>(() -> new ImageTracker(box -> ""));

  /** Rebalancing once had a definition of its own, by which any value of the label counted. */
  @ParameterizedTest
  @CsvSource({"required,true,its changes need approval", "no,true,''", "required,false,''"})
  void approvalIsNeededExactlyWhereThePolicySaysSo(String value, boolean control, String obstacle) {
    if (control) {
      var _ =
          bench.commands.changeAccess(
              new AccessEvent.AccessEnabled("", new Sealed("")), bench.meta());
    }
    ServiceSpec spec = Specs.replicated("web", 2).build().withLabel("io.skep.approval", value);
    assertThat(obstacle(spec, true)).isEqualTo(obstacle);
  }

  @ParameterizedTest
  @CsvSource({
    ",false,its data would stay behind; 'skep data move' moves a task together with its volumes",
    ",true,''",
    "freely,false,''",
    "never,true,it has the label io.skep.data.move=never"
  })
  void dataIsLeftBehindOnlyOnPurpose(String policy, boolean isNamed, String obstacle) {
    ServiceSpec spec = Specs.replicated("web", 2).mounting(Specs.volume("data"));
    assertThat(obstacle(policy == null ? spec : spec.withLabel(DataPolicy.LABEL, policy), isNamed))
        .isEqualTo(obstacle);
  }

  private String obstacle(ServiceSpec spec, boolean isNamed) {
    bench.create(spec);
    return Rebalancing.skipReason(bench.view(), new ServiceId("web"), isNamed).orElse("");
  }
}
