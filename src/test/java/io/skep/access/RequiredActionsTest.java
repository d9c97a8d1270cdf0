package io.skep.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.api.json.DockerMapper;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RequiredActionsTest {
  private static final ReferenceResolver OBJECTS = new NamedObjects();
  private static final Map<String, String> TEAM = Map.of("team", "a");
  private static final Action PRIVILEGED = new Action(Verb.PRIVILEGED, Kind.SERVICE, TEAM);
  private static final ServiceSpec BOUND =
      service("'ContainerSpec':{'Image':'app','Mounts':[{'Type':'bind','Source':'/srv'}]}");

  private static ServiceSpec service(String task) {
    String json = ("{'Labels':{'team':'a'},'TaskTemplate':{" + task + "}}").replace('\'', '"');
    return DockerMapper.read(
        DockerMapper.parse(json.getBytes(StandardCharsets.UTF_8)), ServiceSpec.class);
  }

  private static List<Action> toEnter(ServiceSpec spec) {
    return RequiredActions.toExec(spec, spec.taskTemplate(), TEAM, false, OBJECTS);
  }

  @Test
  void aServiceUsesItsNetworksSecretsConfigsAndNamedVolumes() {
    ServiceSpec spec =
        service(
            "'Networks':[{'Target':'n'}],'ContainerSpec':{'Secrets':[{'SecretID':'s'}],"
                + "'Configs':[{'ConfigID':'c'}],"
                + "'Mounts':[{'Type':'volume','Source':'v'},{'Type':'volume'},{'Type':'tmpfs'}]}");
    assertThat(RequiredActions.toDeploy(null, spec, OBJECTS))
        .containsExactly(
            new Action(Verb.USE, Kind.NETWORK, Map.of("team", "n")),
            new Action(Verb.USE, Kind.SECRET, Map.of("team", "s")),
            new Action(Verb.USE, Kind.CONFIG, Map.of("team", "c")),
            new Action(Verb.USE, Kind.VOLUME, Map.of("name", "v")));
  }

  @Test
  void aPrivilegedServiceCanBeScaledButNotChangedOrEntered() {
    ServiceSpec scaled = BOUND.withMode(new ServiceMode(new Replicated(5L), null, null, null));
    assertThat(RequiredActions.toDeploy(BOUND, scaled, OBJECTS)).isEmpty();
    assertThat(RequiredActions.toDeploy(BOUND, scaled.withImage("other"), OBJECTS))
        .containsExactly(PRIVILEGED);
    assertThat(
            RequiredActions.toDeploy(BOUND, BOUND.withLabel("io.skep.socket", "engine"), OBJECTS))
        .extracting(Action::verb)
        .containsExactly(Verb.PRIVILEGED);
    assertThat(toEnter(BOUND)).containsExactly(PRIVILEGED);
  }

  @Test
  void aLogDriverWithASocketOfTheHostGivesNothingToThoseWhoEnter() {
    ServiceSpec spec = service("'LogDriver':{'Options':{'syslog-address':'unixgram:///dev/log'}}");
    assertThat(RequiredActions.toDeploy(null, spec, OBJECTS)).containsExactly(PRIVILEGED);
    assertThat(toEnter(spec)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'LogDriver':{'Options':{'max-file':'3','max-size':'1m','tag':'/{{.Name}}'}}",
        "'LogDriver':{'Options':{'awslogs-group':'/shop/web','syslog-tls-skip-verify':'true'}}",
        "'LogDriver':{'Options':{'fluentd-address':'localhost:24224','loki-url':'http://a/b'}}",
        "'ContainerSpec':{'Privileges':{'Seccomp':{'Mode':'default'},'AppArmor':{'Mode':''}}}",
        "'ContainerSpec':{'OomScoreAdj':500,'CapabilityAdd':[],'Privileges':{}}",
        "'ContainerSpec':{'Mounts':[{'Type':'image','Source':'app'}]}"
      })
  void usualValuesOfPrivilegedFieldsNeedNothing(String task) {
    assertThat(RequiredActions.toDeploy(null, service(task), OBJECTS)).isEmpty();
  }

  @Test
  void storedCredentialsStayWithTheirRegistry() {
    List<ServiceSpec> owners = List.of(BOUND.withImage("one.example/app:1"));
    assertThat(RequiredActions.toKeepCredentials(owners, BOUND.withImage("one.example/other")))
        .isEmpty();
    assertThat(RequiredActions.toKeepCredentials(owners, BOUND.withImage("two.example/app:1")))
        .containsExactly(PRIVILEGED);
    assertThat(RequiredActions.toKeepCredentials(List.of(), BOUND)).isEmpty();
  }
}
