package io.skep.orchestrator.deploy.draft;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.skep.compose.ComposeStack;
import io.skep.model.spec.PullPolicy;
import io.skep.model.spec.ServiceSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A deployment gives no newer image to a service with data unless it is asked to. */
final class KeptImagesTest {
  private static final KeptImages USUAL = new KeptImages(true, false, false);
  private static final KeptImages TAKE_OVER = new KeptImages(true, true, false);
  private static final KeptImages UPDATE = new KeptImages(true, false, true);
  private static final String DATA = "image: db, volumes: [{type: volume, target: /d}]";

  private final List<String> warnings = new ArrayList<>();
  private @Nullable ServiceSpec present;
  private boolean hasOptions = true;

  /** Deploys a service while the registry has this digest for each tag. */
  private ServiceSpec deploy(KeptImages rule, String keys, String digest) throws IOException {
    String body = "{readAs: compose, compose: {services: {db: {" + keys + "}}}}";
    ServiceSpec declared =
        ComposeStack.of("s", new YAMLMapper().readTree(body)).spec().services().getFirst().spec();
    Map<String, StackOptions.Resolved> images =
        Map.of(DeclaredSpec.imageInFile(declared), new StackOptions.Resolved(digest, List.of()));
    StackOptions options = new StackOptions(false, images, false, Map.of(), true, rule);
    warnings.clear();
    present = rule.complete(declared, present, options, hasOptions, warnings::add);
    return present;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      volumes: [{type: volume, target: /d}] | MISSING
      volumes: [{type: bind, source: /srv/d, target: /d}] | MISSING
      volumes_from: ["container:a"] | MISSING
      pull_policy: missing | MISSING
      pull_policy: if_not_present | MISSING
      pull_policy: never | NEVER
      tmpfs: [/tmp] |
      volumes: [{type: bind, source: /srv/d, target: /d, read_only: true}] |
      volumes: [{type: bind, source: /var/run/docker.sock, target: /s}] |
      volumes: [{type: volume, target: /d}], pull_policy: always |
      volumes: [{type: volume, target: /d}], deploy: {labels: {io.skep.image.track: 5m}} |
      """)
  void dataAndThePullPolicyDecide(String keys, @Nullable PullPolicy policy) throws IOException {
    ServiceSpec first = deploy(USUAL, "image: db, " + keys, "one");
    assertThat(PullPolicy.of(first.taskTemplate()).orElse(null)).isEqualTo(policy);
    assertThat(first.image()).isEqualTo(policy == null ? "db:latest@one" : "db:latest");
    assertThat(deploy(USUAL, "image: db, " + keys, "two"))
        .isEqualTo(policy == null ? first.withImage("db:latest@two") : first);
  }

  @Test
  void anImageThatWasAskedForStaysUntilTheTagChanges() throws IOException {
    deploy(USUAL, DATA, "one");
    assertThat(warnings).singleElement().matches(KeptImages::isImageKeptWarning);
    ServiceSpec updated = deploy(UPDATE, DATA, "two");
    assertThat(updated.image()).isEqualTo("db:latest@two");
    assertThat(deploy(USUAL, DATA, "three")).isEqualTo(updated);
    assertThat(deploy(USUAL, DATA.replace("db", "'db:2'"), "four").image()).isEqualTo("db:2");
  }

  @Test
  void aServiceThatWasTakenOverKeepsItsImageWithoutMounts() throws IOException {
    ServiceSpec first = deploy(TAKE_OVER, "image: db", "one");
    assertThat(first.image()).isEqualTo("db:latest");
    assertThat(deploy(USUAL, "image: db", "two")).isEqualTo(first);
    assertThat(deploy(USUAL, "image: db, pull_policy: always", "two").image())
        .isEqualTo("db:latest@two");
  }

  @Test
  void aTakeOverKeepsTheImageOfAStackFileToo() throws IOException {
    ServiceSpec first = deploy(new KeptImages(false, true, false), DATA, "one");
    assertThat(first.image()).isEqualTo("db:latest");
    assertThat(deploy(KeptImages.NONE, DATA, "two")).isEqualTo(first);
    assertThat(deploy(new KeptImages(false, false, true), DATA, "two").image()).endsWith("@two");
  }

  @Test
  void otherFormatsFollowTheTag() throws IOException {
    deploy(KeptImages.NONE, DATA, "one");
    assertThat(deploy(KeptImages.NONE, DATA, "two").image()).isEqualTo("db:latest@two");
  }

  @Test
  void duringAnUpgradeTheDigestIsKeptAndItsEndChangesNothing() throws IOException {
    hasOptions = false;
    ServiceSpec first = deploy(USUAL, DATA, "one");
    assertThat(PullPolicy.of(first.taskTemplate())).isEmpty();
    assertThat(warnings).singleElement().asString().contains("finish it first");
    assertThat(deploy(USUAL, DATA, "two")).isEqualTo(first);
    hasOptions = true;
    assertThat(deploy(USUAL, DATA, "three")).isEqualTo(first);
  }
}
