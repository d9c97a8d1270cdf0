package io.skep.api.data;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.InternalRequest;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.inventory.NodeInventories;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.data.VolumeRecord;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.state.LocalData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Queries nodes for the state of local volumes, through the leader, which has their sessions. */
public record VolumeSurveys(ManagerGate gate) {
  private static final String PATH = InternalRequest.PATH_PREFIX + "volume-survey";
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(20);

  /** The volume names by node ID, and whether to measure sizes. */
  private record Query(Map<String, List<String>> volumes, boolean sizes) {}

  private record Answers(Map<String, VolumeSurvey> nodes) {}

  /** Adds the internal route on which the leader receives the queries of other managers. */
  public void addTo(Router.Builder routes) {
    routes.post(PATH, gate.onLeader(this::queryAgents));
  }

  /** Surveys the recorded volumes on their hosts, even if rejoined; returns the nodes' reports. */
  CompletionStage<Map<NodeId, VolumeSurvey>> query(
      Principal principal, LocalData localData, Stream<VolumeRecord> records, boolean sizes) {
    Map<String, List<String>> volumes = new TreeMap<>();
    records
        .distinct()
        .forEach(
            record ->
                volumes
                    .computeIfAbsent(
                        localData.currentNode(record.host()).value(), _ -> new ArrayList<>())
                    .add(record.name()));
    return InternalRequest.call(
            gate, principal, PATH, new Query(volumes, sizes), this::queryAgents, Answers.class)
        .thenApply(
            answers ->
                answers.nodes().entrySet().stream()
                    .collect(Collectors.toMap(it -> new NodeId(it.getKey()), Map.Entry::getValue)));
  }

  private CompletionStage<ApiResponse> queryAgents(ApiRequest request) {
    Query query = InternalRequest.parseBody(request, Query.class);
    ActiveSwarm swarm = gate.activeSwarm();
    Map<String, VolumeSurvey> answers = new ConcurrentHashMap<>();
    return CompletableFuture.allOf(
            query.volumes().entrySet().stream()
                .filter(
                    node ->
                        swarm
                            .view()
                            .current()
                            .node(new NodeId(node.getKey()))
                            // Surveys came with the feature that moves volumes.
                            .filter(it -> it.value().release().supports(Feature.DATA_MOVES))
                            .isPresent())
                .map(
                    node ->
                        NodeInventories.askAgent(
                                swarm,
                                new NodeId(node.getKey()),
                                new AgentQuestion.SurveyVolumes(node.getValue(), query.sizes()),
                                REPLY_TIMEOUT)
                            .thenAccept(
                                answer -> {
                                  if (answer instanceof AgentAnswer.Surveyed(VolumeSurvey survey)) {
                                    answers.put(node.getKey(), survey);
                                  }
                                })
                            .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> InternalRequest.response(new Answers(answers)));
  }
}
