package io.skep.api.deploy;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.inventory.ImageQueries;
import io.skep.api.inventory.ImageQueries.NodeQuery;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.image.FoundImage;
import io.skep.orchestrator.deploy.draft.ImageFacts;
import io.skep.orchestrator.deploy.draft.StackImages;
import io.skep.orchestrator.deploy.draft.StackOptions;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.RegistryAuth;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Finds out where a stack's images are available: first on the nodes, then in the registries. */
record ImageSurvey(ActiveSwarm swarm, Principal principal) {
  CompletionStage<StackImages> survey(StackImages initial) {
    return CompletableFuture.supplyAsync(
            () -> withStoredLogins(initial), Thread::startVirtualThread)
        .thenCompose(
            images ->
                findOnNodes(images.namesToQuery(), images.nodesToQuery())
                    .thenCompose(
                        facts ->
                            queryRegistries(
                                new ImageQueries(swarm, principal), images.withFacts(facts))));
  }

  /** Where a registry refused the client, gets the digest with the service's stored credentials. */
  private StackImages withStoredLogins(StackImages images) {
    Map<String, StackOptions.Resolved> resolved = new HashMap<>();
    images
        .storedLogins()
        .forEach(
            (image, login) ->
                swarm
                    .loginCheck()
                    .fetchDistribution(image, swarm.secretBox().decrypt(login))
                    .ifPresent(
                        distribution ->
                            resolved.put(
                                image, DeployBody.parseDistribution(image, distribution))));
    return images.withDigests(resolved);
  }

  CompletionStage<ImageFacts> findOnNodes(List<String> names, List<NodeId> nodes) {
    AgentQuestion find = new AgentQuestion.FindImages(names);
    return new ImageQueries(swarm, principal)
        .ask(nodes.stream().map(node -> new NodeQuery(node, find)).toList())
        .thenApply(
            answers -> {
              Map<NodeId, List<FoundImage>> found = new HashMap<>();
              for (int i = 0; i < answers.size(); i++) {
                if (answers.get(i) instanceof AgentAnswer.Images(List<FoundImage> images)) {
                  found.put(nodes.get(i), images.stream().filter(ImageSurvey::hasValidId).toList());
                }
              }
              return new ImageFacts(found, Map.of());
            });
  }

  private static boolean hasValidId(FoundImage image) {
    return image.id().matches("sha256:[0-9a-f]{64}");
  }

  /** Has nodes test whether they could pull each image, with each login (registry credentials). */
  private CompletionStage<StackImages> queryRegistries(
      ImageQueries imageQueries, StackImages images) {
    Map<String, List<NodeQuery>> byService = new HashMap<>();
    for (StackImages.Lookup lookup : images.lookups()) {
      List<String> logins =
          Stream.concat(
                  Stream.of(lookup.sentLogin()),
                  Stream.ofNullable(lookup.storedLogin()).map(swarm.secretBox()::decrypt))
              .filter(login -> !login.isEmpty())
              .toList();
      byService.put(
          lookup.service(),
          (logins.isEmpty() ? Stream.of("") : logins.stream())
              .map(
                  login ->
                      new AgentQuestion.AskRegistry(
                          lookup.image(), login.isEmpty() ? null : new RegistryAuth(login)))
              .flatMap(
                  question -> lookup.nodes().stream().map(node -> new NodeQuery(node, question)))
              .toList());
    }
    List<NodeQuery> all = byService.values().stream().flatMap(List::stream).distinct().toList();
    return imageQueries
        .ask(all)
        .thenApply(
            answers -> {
              Map<String, List<ImageFacts.RegistryResponse>> responses = new HashMap<>();
              byService.forEach(
                  (service, queries) -> {
                    // There are no answers if the leader runs a release that lacks these queries.
                    for (NodeQuery each : answers.isEmpty() ? List.<NodeQuery>of() : queries) {
                      if (answers.get(all.indexOf(each))
                          instanceof AgentAnswer.RegistrySaid(String error)) {
                        responses
                            .computeIfAbsent(service, _ -> new ArrayList<>())
                            .add(new ImageFacts.RegistryResponse(each.node(), error));
                      }
                    }
                  });
              return images.withFacts(new ImageFacts(images.facts().imagesByNode(), responses));
            });
  }
}
