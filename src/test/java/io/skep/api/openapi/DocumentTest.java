package io.skep.api.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.RawClient.Answer;
import io.skep.api.http.message.Headers;
import io.skep.api.http.message.ResponseHead;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The document has what a generator needs, and the check of answers can fail. */
final class DocumentTest {
  private static final JsonNode DOCUMENT = OpenApi.build();
  private static final JsonNode SCHEMAS = DOCUMENT.at("/components/schemas");

  @Test
  void everyOperationHasANameOfItsOwn() {
    assertThat(operations().map(operation -> operation.path("operationId").asText()))
        .hasSizeGreaterThan(80)
        .doesNotHaveDuplicates()
        .allMatch(name -> name.matches("[a-z][A-Za-z]+"));
  }

  @Test
  void everyReferenceHasATargetAndEverySchemaIsUsed() {
    TreeSet<String> references = new TreeSet<>(DOCUMENT.findValuesAsText("$ref"));
    assertThat(references)
        .filteredOn(each -> DOCUMENT.at(each.substring(1)).isMissingNode())
        .isEmpty();
    assertThat(SCHEMAS.propertyStream().map(schema -> "#/components/schemas/" + schema.getKey()))
        .filteredOn(name -> !references.contains(name))
        .isEmpty();
  }

  /** This also finds the description of a record or field that no longer exists. */
  @Test
  void noValueLacksAType() {
    List<String> untyped = new ArrayList<>();
    SCHEMAS.properties().forEach(each -> findUntyped(each.getKey(), each.getValue(), untyped));
    operations()
        .forEach(
            operation ->
                operation
                    .findValues("schema")
                    .forEach(
                        each ->
                            findUntyped(operation.path("operationId").asText(), each, untyped)));
    assertThat(untyped).containsExactlyInAnyOrder("SpecChange.from", "SpecChange.to");
  }

  @Test
  void everyTypeOfEventIsExplained() {
    assertThat(DOCUMENT.at("/components/schemas/Event/properties/event/enum").valueStream())
        .map(type -> type.asText().replaceFirst("Event$", "") + "Data")
        .hasSizeGreaterThan(50)
        .filteredOn(name -> !SCHEMAS.path(name).has("description"))
        .as("schemas without a sentence in event-types.yaml")
        .isEmpty();
  }

  @Test
  void anAnswerThatIsNotAsDescribedIsNoticed() {
    Contract contract = new Contract();
    assertThat(retention(contract, 200, "{'index':0,'removed':0}")).isEmpty();
    assertThat(retention(contract, 200, "{'index':0}"))
        .singleElement()
        .asString()
        .contains("removed");
    assertThat(retention(contract, 200, "{'index':'0','removed':0}")).hasSize(1);
    assertThat(retention(contract, 200, "{'index':1,'removed':0,'time':'noon'}")).hasSize(1);
    assertThat(retention(contract, 200, "{'index':0,'removed':0,'more':1}"))
        .singleElement()
        .asString()
        .contains("more");
    assertThat(retention(contract, 418, "{'message':''}"))
        .containsExactly("the status 418 is not described");
    assertThat(contract.faults("GET", "/skep/v1/retention?all=1", Map.of(), ""))
        .containsExactly("the parameter all is not described");
  }

  private static List<String> retention(Contract contract, int status, String body) {
    Headers headers = Headers.NONE.with("Content-Type", "application/json");
    ResponseHead head = new ResponseHead("HTTP/1.1", status, "", headers);
    return contract.faults("GET", "/skep/v1/retention", new Answer(head, body.replace('\'', '"')));
  }

  private static void findUntyped(String name, JsonNode schema, List<String> found) {
    boolean typed =
        switch (schema.path("type").asText()) {
          case "object" -> schema.has("properties") || schema.has("additionalProperties");
          case "array" -> schema.has("items");
          default -> Stream.of("type", "$ref", "oneOf", "anyOf").anyMatch(schema::has);
        };
    if (!typed) {
      found.add(name);
    }
    schema
        .path("properties")
        .properties()
        .forEach(field -> findUntyped(name + "." + field.getKey(), field.getValue(), found));
    Stream.of("items", "additionalProperties")
        .map(schema::path)
        .filter(JsonNode::isObject)
        .forEach(inner -> findUntyped(name, inner, found));
  }

  private static Stream<JsonNode> operations() {
    return DOCUMENT.path("paths").valueStream().flatMap(JsonNode::valueStream);
  }
}
