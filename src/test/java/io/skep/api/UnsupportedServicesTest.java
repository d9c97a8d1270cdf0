package io.skep.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.RawClient;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What Skep cannot run is said to the client that asks for it, not only in a failed task. */
final class UnsupportedServicesTest extends ApiBench {
  private static final String CLUSTER = "'Mounts':[{'Type':'Cluster','Source':'v','Target':'/v'}]";

  private static String service(String fields) {
    return ("{'Name':'s','TaskTemplate':{'ContainerSpec':{'Image':'a'," + fields + "}}}")
        .replace('\'', '"');
  }

  private RawClient.Answer submit(String path, String body) throws IOException {
    return client.ask("POST", path, body);
  }

  private RawClient.Answer change(String fields) throws IOException {
    JsonNode version = LocalDaemon.json(client.get("/services/s").body()).at("/Version/Index");
    return submit("/services/s/update?version=" + version, service(fields));
  }

  @Test
  void aClusterVolumeThatDoesNotExistGetsAWarning() throws IOException {
    RawClient.Answer created = submit("/services/create", service(CLUSTER));
    assertThat(created.status()).isEqualTo(201);
    assertThat(created.body()).contains("mount /v: there is no cluster volume v");
    assertThat(change("'User':'a'").body()).doesNotContain("mount");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'Mounts':[{'Type':'npipe','Source':'p','Target':'p'}]",
        "'Isolation':'hyperv'",
        "'Privileges':{'CredentialSpec':{'File':'f'}}"
      })
  void optionsForWindowsGetAWarning(String fields) throws IOException {
    assertThat(submit("/services/create", service(fields)).body())
        .contains("Warnings", "needs a Windows node");
    assertThat(change(fields).body()).contains("Warnings", "needs a Windows node");
  }

  @ParameterizedTest
  @CsvSource({"/var/run,true", "/run/skep/,true", "/,true", "/run/docker.sock,false", "/srv,false"})
  void aRoleThatAMountGoesAroundGetsAWarning(String source, boolean warned) throws IOException {
    String mount = "'Mounts':[{'Type':'bind','Source':'" + source + "','Target':'/m'}]";
    assertThat(submit("/services/create", service(mount)).body()).doesNotContain("Warnings");
    RawClient.Answer answer = change(mount + ",'Labels':{'io.skep.socket.role':'viewer'}");
    assertThat(answer.status()).isEqualTo(200);
    assertThat(answer.body().contains("the role viewer does not limit")).isEqualTo(warned);
  }

  @Test
  void aTemplateBeyondSkepsLanguageGetsAWarning() throws IOException {
    String data =
        Base64.getEncoder()
            .encodeToString("{{env `A`}}{{define `a`}}{{end}}".getBytes(StandardCharsets.UTF_8));
    String config = "{'Name':'c','Templating':{'Name':'golang'},'Data':'" + data + "'}";
    JsonNode id =
        LocalDaemon.json(submit("/configs/create", config.replace('\'', '"')).body()).path("ID");
    String fields = "'Configs':[{'ConfigID':" + id + ",'ConfigName':'c','File':{'Name':'c'}}]";
    assertThat(submit("/services/create", service(fields)).body())
        .contains("cannot expand config c", "{{define}} is not supported");
  }
}
