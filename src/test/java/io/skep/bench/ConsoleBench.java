package io.skep.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.skep.testbed.Browser;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * {@code skep bench-console DIRECTORY}: what 50 open dashboards cost the writes of a manager with
 * 1,000 services and 10,000 tasks. Rounds with and without their streams alternate. One real
 * browser then opens the swarm.
 */
public final class ConsoleBench {
  private static final PrintStream OUT = new PrintStream(System.out, true, StandardCharsets.UTF_8);
  private static final int PAIRS = 9;
  private static final Duration ROUND = Duration.ofSeconds(6);

  private ConsoleBench() {}

  /** Runs it in a new directory. */
  public static void main(String[] args) throws IOException {
    Path dir = Files.createDirectory(Path.of(args[0]).toAbsolutePath());
    try (SimulatedNodes nodes = new SimulatedNodes(dir);
        ScaleManager manager = ScaleManager.usual(dir, 1, List.of())) {
      UnixHttp api = manager.api();
      manager.init();
      nodes.growTo(20, manager);
      for (int i = 0; i < 1_000; i++) {
        create(api, "s" + i, 10);
      }
      await().atMost(Duration.ofMinutes(10)).until(() -> nodes.running() == 10_000);
      URI link = link(api);
      String token =
          api.json("POST", "/ui/session", "{\"link\":\"" + link.getFragment().split("=")[1] + "\"}")
              .path("token")
              .asText();
      compare(
          api,
          HttpRequest.newBuilder(link.resolve("/skep/v1/overview?follow=true"))
              .header("Authorization", "Bearer " + token)
              .build());
      browse(link(api));
    }
    System.exit(0);
  }

  private static void compare(UnixHttp api, HttpRequest stream) throws IOException {
    for (int warmUp = 0; warmUp < 6; warmUp++) {
      writes(api, stream, 1);
    }
    double[] ratios = new double[PAIRS];
    double before = writes(api, stream, 0);
    for (int pair = 0; pair < PAIRS; pair++) {
      double watched = writes(api, stream, 50);
      double after = writes(api, stream, 0);
      ratios[pair] = 2 * watched / (before + after);
      OUT.printf("writes/s: %.0f alone, %.0f watched, %.0f alone%n", before, watched, after);
      before = after;
    }
    Arrays.sort(ratios);
    OUT.printf(
        "watched by alone: %.3f (%.3f to %.3f)%n", ratios[PAIRS / 2], ratios[0], ratios[PAIRS - 1]);
  }

  /** Returns the writes per second of one client, once all streams have their first message. */
  private static double writes(UnixHttp api, HttpRequest stream, int browsers) throws IOException {
    HttpClient http = HttpClient.newHttpClient();
    Set<Integer> begun = ConcurrentHashMap.newKeySet();
    List<? extends CompletableFuture<?>> streams =
        IntStream.range(0, browsers)
            .mapToObj(
                each ->
                    http.sendAsync(
                        stream,
                        HttpResponse.BodyHandlers.ofByteArrayConsumer(
                            bytes ->
                                bytes
                                    .filter(
                                        piece ->
                                            piece.length > 0 && piece[piece.length - 1] == '\n')
                                    .ifPresent(piece -> begun.add(each)))))
            .toList();
    await().atMost(Duration.ofMinutes(2)).until(() -> begun.size() == browsers);
    long end = System.nanoTime() + ROUND.toNanos();
    int writes = 0;
    // Each service lives for a hundred others, so that the streams have news.
    Queue<String> living = new ArrayDeque<>();
    for (; System.nanoTime() < end; writes++) {
      if (living.size() < 100) {
        living.add(create(api, "w" + writes, 0));
      } else {
        api.send("DELETE", "/services/" + living.remove(), "");
      }
    }
    assertThat(streams).noneMatch(CompletableFuture::isDone);
    http.shutdownNow();
    for (String name : living) {
      api.send("DELETE", "/services/" + name, "");
    }
    return writes / (double) ROUND.toSeconds();
  }

  private static void browse(URI link) {
    try (Browser browser = new Browser()) {
      long begun = System.nanoTime();
      browser.open(link.toString());
      browser.see("main .bar", "1000 healthy");
      OUT.printf(
          "the browser shows all after %.1f s, with %d rows in the page%n",
          (System.nanoTime() - begun) / 1e9, browser.count(".row"));
      browser.press("/s999");
      browser.see(".row", "s999", "10/10");
    }
  }

  private static URI link(UnixHttp api) throws IOException {
    return URI.create(api.json("POST", "/skep/v1/ui/links", "{}").path("url").asText());
  }

  private static String create(UnixHttp api, String name, int replicas) throws IOException {
    api.send(
        "POST",
        "/services/create",
        "{'Name':'%s','TaskTemplate':{'ContainerSpec':{'Image':'a'}},'Mode':{'Replicated':{'Replicas':%d}}}"
            .formatted(name, replicas)
            .replace('\'', '"'));
    return name;
  }
}
