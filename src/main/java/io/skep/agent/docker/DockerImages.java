package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.ImageDirectory;
import io.skep.agent.engine.ImageStore;
import io.skep.model.image.LocalImage;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.container.ImageName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Implements {@link ImageStore} for a Docker Engine with the classic or containerd image store. */
record DockerImages(EngineApi api, boolean isOnThisHost) implements ImageStore {
  private static final String EVENT_FILTERS =
      "{\"type\":[\"image\"],\"event\":[\"load\",\"tag\",\"delete\"]}";

  @Override
  public Map<String, String> parents() {
    Map<String, String> parents = new HashMap<>();
    api.get("/images/json", QueryString.of("all", 1))
        .forEach(each -> parents.put(each.path("Id").asText(), each.path("ParentId").asText()));
    return parents;
  }

  @Override
  public Optional<LocalImage> find(String reference) {
    return api.find("/images/" + reference + "/json").map(DockerImages::parseImage);
  }

  @Override
  public List<LocalImage> pinned() { // "pinned": tagged by Skep because no registry has the image
    return api.get("/images/json", QueryString.NONE)
        .valueStream()
        .filter(
            each ->
                each.path("RepoTags")
                    .valueStream()
                    .anyMatch(tag -> PinnedImage.isTag(tag.asText())))
        .flatMap(each -> find(each.path("Id").asText()).stream())
        .toList();
  }

  /** Parses an inspected image. With containerd, {@code RepoTags} may contain digest references. */
  private static LocalImage parseImage(JsonNode image) {
    List<String> names =
        Stream.of("RepoTags", "RepoDigests")
            .flatMap(key -> image.path(key).valueStream())
            .map(name -> ImageName.familiar(name.asText()))
            .toList();
    return new LocalImage(
        image.path("Id").asText(),
        names.stream().filter(name -> !name.contains("@")).toList(),
        names.stream().filter(name -> name.contains("@")).toList(),
        image.at("/Metadata/LastTagTime").asText());
  }

  @Override
  public Set<String> inUse() {
    return api.get("/containers/json", QueryString.of("all", 1))
        .valueStream()
        .map(each -> each.path("ImageID").asText())
        .collect(Collectors.toSet());
  }

  /** Removes an image. Without force, one with several names must be removed name by name. */
  @Override
  public void remove(LocalImage image) {
    try {
      delete(image.id());
    } catch (EngineException e) {
      if (!e.message().contains("multiple repositories") || inUse().contains(image.id())) {
        throw e;
      }
      for (String name : Stream.concat(image.tags().stream(), image.digests().stream()).toList()) {
        if (find(name).filter(current -> current.id().equals(image.id())).isPresent()) {
          delete(name);
        }
      }
      if (find(image.id()).isPresent()) {
        throw e;
      }
    }
  }

  private void delete(String reference) {
    api.delete("/images/" + reference, QueryString.of("noprune", 1));
  }

  @Override
  public Optional<Path> directory() {
    return isOnThisHost
        ? ImageDirectory.LOCAL.of(api.get("/info", QueryString.NONE))
        : Optional.empty();
  }

  @Override
  public void watch(BiConsumer<String, Instant> onChange) {
    QueryString query = QueryString.of("filters", EVENT_FILTERS).and("since", 1);
    try (Response response = api.stream(Method.GET, "/events", query, Map.of())) {
      MappingIterator<JsonNode> events = EngineApi.values(response);
      while (events.hasNextValue()) {
        JsonNode event = events.nextValue();
        onChange.accept(
            event.at("/Actor/ID").asText(),
            Instant.EPOCH.plusNanos(event.path("timeNano").asLong()));
      }
    } catch (IOException e) {
      throw api.connectionFailed(e);
    }
  }
}
