package io.skep.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.json.PlainJson;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonTreesTest {
  private static JsonNode read(String json) throws IOException {
    return JsonTrees.read(new ByteArrayInputStream(json.getBytes(StandardCharsets.UTF_8)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "null",
        "[]",
        "{\"a\":{},\"b\":[1,5000000000,99999999999999999999,1.5,true,null,\"\\u00e4\"],\"a\":2} 7"
      })
  void itReadsWhatAMapperReads(String json) throws IOException {
    assertThat(read(json)).isEqualTo(PlainJson.MAPPER.readTree(json));
  }

  @ParameterizedTest
  @ValueSource(strings = {"[1,", "{\"a\":", "{\"a\":1", "<html>"})
  void itRefusesWhatIsCutOff(String json) {
    assertThatThrownBy(() -> read(json)).isInstanceOf(JsonProcessingException.class);
  }
}
