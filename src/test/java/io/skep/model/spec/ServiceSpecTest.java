package io.skep.model.spec;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.api.http.Json;
import io.skep.api.json.DockerMapper;
import java.io.IOException;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceSpecTest {
  private static ServiceSpec with(String container) throws IOException {
    String json =
        "{'Name':'web','TaskTemplate':{'ForceUpdate':3,'ContainerSpec':" + container + "}}";
    return DockerMapper.read(
        Json.tree(ByteString.fromString(json.replace('\'', '"'))), ServiceSpec.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
      {'Type':'volume','Source':'data'}                 | true
      {'Type':'bind','Source':'/srv'}                   | true
      {'Type':'volume','Source':'data','ReadOnly':true} | false
      {'Type':'volume'}                                 | false
      {'Type':'tmpfs','Source':''}                      | false
      {'Type':'bind','Source':'/run/docker.sock'}       | false
      """)
  void storageIsWhatOutlivesTheContainerAndKeepsData(String mount, boolean writes)
      throws IOException {
    assertThat(with("{'Mounts':[" + mount + "]}").writesToStorage()).isEqualTo(writes);
  }

  @Test
  void anotherImageChangesNothingElse() throws IOException {
    assertThat(with("{'Image':'app:1','Env':['A=b']}").withImage("app:2"))
        .isEqualTo(with("{'Image':'app:2','Env':['A=b']}"));
  }
}
