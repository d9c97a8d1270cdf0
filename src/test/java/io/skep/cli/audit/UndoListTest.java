package io.skep.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class UndoListTest {
  @Test
  void itMarksAFailedDeploymentAndLeavesOutTheStartOfTheSwarm() throws IOException {
    UndoList list = new UndoList(json("[]"), json("[{'id':'d','state':'rolled_back'}]"));
    list.add(json("{'kind':'network','cause':'command:r POST /swarm/init'}"));
    list.add(
        json(
            "{'event':'DeploymentStarted','id':'d','time':'2027-01-01T00:00:00Z','told':{'what':'started: update web'}}"));
    assertThat(list.json().findValuesAsText("change"))
        .containsExactly("deployment (rolled back): update web");
  }

  private static JsonNode json(String text) throws IOException {
    return PlainJson.MAPPER.readTree(text.replace('\'', '"'));
  }
}
