package io.skep.cli.compose;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.cli.client.CommandFailed;
import io.skep.compose.FileFormat;
import io.skep.model.json.SpecJson;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.NetworkRequest;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.Mount;
import io.skep.model.stack.StackService;
import io.skep.model.stack.StackSpec;
import io.skep.model.volume.AccessMode;
import io.skep.model.volume.VolumeSpec;
import io.skep.testbed.SavedAs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compose files are read with the real tools. */
@Tag("integration")
final class ComposeOptionsTest {
  private static final String PLAIN =
      """
      services:
        web:
          image: web:${TAG}
          env_file: ../${STAGE:-live}.env
          environment: {GREETING: "${GREETING}", TAG: "", PRICE: $$5}
          ports: ["127.0.0.1:8080:80"]
          volumes: ["./site:/site"]
          secrets: [key]
      secrets:
        key: {file: ../live.env}
      """;

  @TempDir Path home;

  @ParameterizedTest
  @EnumSource(names = {"UNIX", "NOTEPAD", "POWERSHELL"})
  void filesMayBeSavedInAnyWay(SavedAs saved) throws IOException {
    Workstation user = Workstation.complete(home);
    plain(user, saved);
    StackSpec stack = user.stack("shop", "-c", "my app/compose.yaml");

    assertPlain(stack);
    assertThat(container(stack, 0).env()).contains("TAG=");
    assertThat(Base64.getDecoder().decode(stack.secrets().getFirst().base64()))
        .isEqualTo(saved.bytes("CITY=Köln\n"));
    assertThat(user.warnings).isEmpty();
  }

  @Test
  void eitherToolIsEnoughForAPlainFile() throws IOException {
    Workstation user = new Workstation(home).withCli();
    plain(user, SavedAs.POWERSHELL);
    assertPlain(user.stack("shop", "-c", "my app/compose.yaml"));

    user.write("other.env", "A=1\nTAG=${A}\n");
    assertThatThrownBy(
            () -> user.read("shop", "-c", "my app/compose.yaml", "--env-file", "other.env"))
        .hasMessageStartingWith(home + "/other.env: line 2")
        .hasMessageContaining("install Docker Compose");

    Files.delete(home.resolve("bin/docker"));
    assertPlain(user.withCompose().stack("shop", "-c", "my app/compose.yaml"));
  }

  @ParameterizedTest
  @EnumSource(names = {"UNIX", "POWERSHELL"})
  void readsIncludesExtendsProfilesAndOverrides(SavedAs saved) throws IOException {
    Workstation user = Workstation.complete(home);
    saved.write(
        user.write("compose.yaml", ""),
        """
        name: other
        include: [db/compose.yaml]
        services:
          web:
            extends: {file: base.yaml, service: base}
            ports: ["80:80"]
            env_file: [{path: absent.env, required: false}, %s/absolute.env]
            secrets: [token]
          tool: {image: tool, profiles: [tools]}
          debug: {image: debug, profiles: [debug], secrets: [absent]}
        secrets:
          token: {environment: TOKEN}
          absent: {file: absent.txt}
        configs:
          page: {content: "$$5 ${NONE:-${TAG}}"}
        """
            .formatted(home));
    for (Map.Entry<String, String> file :
        Map.of(
                "compose.override.yaml",
                "services: {web: {ports: !reset []}}\n",
                "base.yaml",
                "services: {base: {image: 'web:${TAG}'}}\n",
                "absolute.env",
                "A='b c'\n",
                ".env",
                "TAG=1\nTOKEN='a$b\nü'\nCOMPOSE_PROFILES=tools,typo\n",
                "db/compose.yaml",
                "services: {db: {image: 'db:${DB}', env_file: db.env}}\n",
                "db/.env",
                "DB=17\n",
                "db/db.env",
                "USER=me\n")
            .entrySet()) {
      saved.write(user.write(file.getKey(), ""), file.getValue());
    }
    user.variables.put("TAG", "2");
    StackSpec stack = user.stack("My.Shop");

    assertThat(stack.services())
        .map(StackService::name)
        .containsExactly("My.Shop_db", "My.Shop_tool", "My.Shop_web");
    assertThat(stack.networks()).map(NetworkRequest::name).containsExactly("My.Shop_default");
    assertThat(container(stack, 0).image()).isEqualTo("db:17");
    assertThat(container(stack, 0).env()).containsExactly("USER=me");
    assertThat(container(stack, 2).image()).isEqualTo("web:2");
    assertThat(container(stack, 2).env()).containsExactly("A=b c");
    assertThat(stack.services().getLast().spec().endpointSpec())
        .isEqualTo(new EndpointSpec(null, null));
    assertThat(Stream.concat(stack.secrets().stream(), stack.configs().stream()))
        .map(each -> new String(Base64.getDecoder().decode(each.base64()), UTF_8))
        .containsExactly("a$b\nü", "$5 2");
    assertThat(String.join("\n", user.warnings))
        .contains("compose.override.yaml", "profile \"typo\"", "secrets.absent: left out");
  }

  @Test
  void aSecretOfAnIncludedFileHasThatFilesVariables() throws IOException {
    Workstation user = Workstation.complete(home);
    user.write("compose.yaml", "include: [{path: a/c.yaml, env_file: a/my.env}, b/c.yaml]");
    String file =
        "{services: {%1$s: {image: a, secrets: [%1$s]}}, secrets: {%1$s: {environment: X}}}";
    user.write("a/c.yaml", file.formatted("a"));
    user.write("a/my.env", "Y=one\nX=${Y}\n");
    user.write("b/c.yaml", file.formatted("b"));
    user.write("b/.env", "X=two\n");
    assertThat(user.stack("shop").secrets())
        .map(each -> new String(Base64.getDecoder().decode(each.base64()), UTF_8))
        .containsExactly("one", "two");
  }

  @Test
  void aFileThatNoSwarmCanStoreIsMountedAndAScriptStaysExecutable() throws IOException {
    Workstation user = Workstation.complete(home).withScript("start", "true");
    user.write("empty", "");
    user.write("large", "a".repeat(1 << 20));
    user.write(
        "compose.yaml",
        """
        services: {web: {image: a, secrets: [empty], configs: [large, folder, start]}}
        secrets: {empty: {file: empty}}
        configs: {large: {file: large}, folder: {file: bin}, start: {file: bin/start}}
        """);
    ContainerSpec web = container(user.stack("shop"), 0);

    assertThat(web.mounts())
        .containsExactly(
            Mount.bind(home + "/empty", "/run/secrets/empty", true),
            Mount.bind(home + "/large", "/large", true),
            Mount.bind(home + "/bin", "/folder", true));
    assertThat(web.configs()).map(config -> config.file().mode()).containsExactly(0555L);
    assertThatThrownBy(() -> user.stack("shop", "--read-as=stack"))
        .hasMessageContainingAll(
            "is empty; use a bind mount", "is a directory", "1000 KiB or more");
  }

  /** Compose prints no extension in JSON, and the CLI drops what it does not know of this one. */
  @ParameterizedTest
  @ValueSource(strings = {"stack", "compose"})
  void aClusterSpecGetsPastEitherTool(String format) throws IOException {
    Workstation user = Workstation.complete(home);
    String file =
        FileFormat.KEY
            + ": "
            + format
            + """

    services: {db: {image: a, volumes: [{type: cluster, source: 'group:g', target: /d}]}}
    volumes:
      data:
        driver: store
        x-cluster-spec: {group: g, access_mode: {sharing: "${SHARING}", block_volume: null}}
    """;
    user.variables.put("SHARING", "all");
    user.write("compose.yaml", file);
    assertThat(user.stack("shop").volumes())
        .map(VolumeSpec::mode)
        .containsExactly(new AccessMode("single", "all", null, new AccessMode.BlockVolume()));
    assertThat(user.warnings).isEmpty();
    user.write("compose.yaml", file.replace("sharing", "sharng"));
    assertThatThrownBy(() -> user.stack("shop")).hasMessageContaining("sharng");
  }

  @Test
  void theToolFollowsTheReading() throws IOException {
    Workstation user = Workstation.complete(home);
    user.write("compose.yaml", "services: {web: {image: a, env_file: web.env}}");
    user.write("web.env", "A=\"b\"\n");
    assertThat(container(user.stack("shop"), 0).env()).containsExactly("A=b");
    assertThat(container(user.stack("shop", "--read-as=stack"), 0).env())
        .containsExactly("A=\"b\"");

    user.deployed.addObject();
    assertThat(container(user.stack("shop"), 0).env()).containsExactly("A=\"b\"");

    user.deployed.removeAll();
    Files.delete(home.resolve("bin/docker-compose"));
    assertThatThrownBy(() -> user.read("shop"))
        .hasMessageContainingAll("--read-as stack", "line 1 of " + home + "/web.env", "install");
  }

  @Test
  void aLaterFileDecidesTheAddressOfAPort() throws IOException {
    Workstation user = Workstation.complete(home);
    user.input =
        "services: {web: {image: a, ports: ['80:80', '127.0.0.1:81:81', '10.0.0.1:82:82']}}"
            .getBytes(UTF_8);
    user.write(
        "live.yaml", "services: {web: {ports: ['127.0.0.1:80:80', '81:81', '10.0.0.2:82:82']}}");

    assertThat(
            user.stack("shop", "--read-as=stack", "-c", "-", "-c", "live.yaml")
                .services()
                .getFirst()
                .spec()
                .labels())
        .containsEntry("io.skep.publish.address.80/tcp", "127.0.0.1")
        .containsEntry("io.skep.publish.address.82/tcp", "10.0.0.2")
        .hasSize(4);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      services: {web: {imgae: a}} | imgae
      services: {web: {image: "${TAG:?name a release}"}} | name a release
      services: {web: {image: a, env_file: none.env}} | none.env
      services: [ | yaml
      services: {web: {image: a, container_name: x}} | --read-as stack
      {services: {web: {image: a, secrets: [k]}}, secrets: {k: {file: none}}} | no such file
      {services: {web: {image: a, secrets: [k]}}, secrets: {k: {environment: K}}} | K is not set
      """)
  void aFaultIsNamedWithTheUsersOwnPaths(String file, String message) throws IOException {
    Workstation user = Workstation.complete(home);
    SavedAs.NOTEPAD.write(home.resolve("compose.yaml"), file);
    assertThatThrownBy(() -> user.read("shop"))
        .isInstanceOf(CommandFailed.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining("mirror");
  }

  private static void plain(Workstation user, SavedAs saved) throws IOException {
    saved.write(user.write("my app/compose.yaml", ""), PLAIN);
    saved.write(user.write("my app/.env", ""), "TAG=7 # today\nexport GREETING=\"grüß 'di\"\n");
    saved.write(user.write("live.env", ""), "CITY=Köln\n");
  }

  private void assertPlain(StackSpec stack) {
    ContainerSpec web = container(stack, 0);
    assertThat(web.image()).isEqualTo("web:7");
    assertThat(web.env()).contains("CITY=Köln", "GREETING=grüß 'di", "PRICE=$5");
    assertThat(web.mounts()).map(Mount::source).containsExactly(home + "/my app/site");
    assertThat(stack.services().getFirst().spec().labels())
        .containsEntry("io.skep.publish.address.8080/tcp", "127.0.0.1");
  }

  private static ContainerSpec container(StackSpec stack, int service) {
    return SpecJson.read(
        SpecJson.tree(stack.services().get(service).spec()).at("/TaskTemplate/ContainerSpec"),
        ContainerSpec.class);
  }
}
