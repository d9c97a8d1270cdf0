package io.skep.daemon.swarm;

import io.skep.ca.Credentials;
import io.skep.daemon.Knocking;
import io.skep.daemon.RaftKnocking;
import io.skep.transport.ControlClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.GrpcProtos;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServiceDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * Checks which clients have access to which routes on the ports of a node. Uses the node's actual
 * routes.
 *
 * @param node the node with the ports
 * @param visitors the clients
 */
public record Wall(SwarmMember node, Map<String, @Nullable Credentials> visitors) {
  /** All services that Ratis offers on its port. */
  private static final List<ServiceDescriptor> RAFT =
      List.of(
          RaftServerProtocolServiceGrpc.getServiceDescriptor(),
          AdminProtocolServiceGrpc.getServiceDescriptor(),
          RaftClientProtocolServiceGrpc.getServiceDescriptor());

  /** Parses a table into rows by route. */
  public static Map<String, String> rows(String table) {
    Map<String, String> rows = new LinkedHashMap<>();
    table
        .lines()
        .map(line -> line.split("[|]", -1))
        .forEach(cells -> rows.put(cells[0].strip(), cells[1].strip().replaceAll(" +", " ")));
    return rows;
  }

  /** Returns the rows without the column of this client. */
  public static Map<String, String> without(String visitor, Map<String, String> rows) {
    int column = List.of(rows.getOrDefault("route", "").split(" ")).indexOf(visitor);
    Map<String, String> fewer = new LinkedHashMap<>();
    rows.forEach(
        (route, row) -> {
          List<String> cells = new ArrayList<>(List.of(row.split(" ")));
          cells.remove(column);
          fewer.put(route, String.join(" ", cells));
        });
    return fewer;
  }

  /**
   * Tries each route with each client; returns a row per route.
   *
   * @param expected the expected rows, which tell where to wait for a refusal
   */
  public Map<String, String> tried(Map<String, String> expected) throws IOException {
    Map<String, String> rows = new LinkedHashMap<>();
    rows.put("route", String.join(" ", visitors.keySet()));
    if (node.state().isManager()) {
      for (String route : node.manager().controlRoutes().methodsAndPaths()) {
        rows.put(route.replace(" /control/v1/", " "), row(who -> control(who, route)));
      }
      visitors.values().forEach(who -> raft(who, rows));
    }
    rows.put("gossip", gossip(List.of(expected.getOrDefault("gossip", "").split(" "))));
    return rows;
  }

  private static List<MethodDescriptor<?, ?>> raft() {
    if (GrpcProtos.getDescriptor().getServices().size() != RAFT.size()) {
      throw new AssertionError("Ratis has other services than " + RAFT);
    }
    List<MethodDescriptor<?, ?>> methods = new ArrayList<>();
    RAFT.forEach(service -> methods.addAll(service.getMethods()));
    return methods;
  }

  private String row(Function<@Nullable Credentials, String> ask) {
    return visitors.values().stream().map(ask).collect(Collectors.joining(" "));
  }

  private String control(@Nullable Credentials who, String route) {
    String[] words = route.split(" ");
    String method = "*".equals(words[0]) ? "GET" : words[0];
    String path = words[1].replace("{rest...}", "v1.41/swarm").replace("{id}", "x");
    int port = ControlClient.address(node.state().controlAddress()).getPort();
    return new Knocking(node.actors, who).ask(at(port), method, path);
  }

  /**
   * Tries the Raft services over a single connection, like real managers; adds a cell to each row.
   */
  private void raft(@Nullable Credentials who, Map<String, String> rows) {
    try (RaftKnocking knocking = new RaftKnocking(at(node.state().raftPort()), who)) {
      for (MethodDescriptor<?, ?> method : raft()) {
        rows.merge(
            "raft " + method.getBareMethodName(),
            knocking.ask(method),
            (row, cell) -> row + " " + cell);
      }
    }
  }

  private String gossip(List<String> expected) throws IOException {
    List<String> row = new ArrayList<>();
    for (Credentials who : visitors.values()) {
      boolean shut = row.size() < expected.size() && expected.get(row.size()).equals(Knocking.SHUT);
      row.add(new Knocking(node.actors, who).connect(at(node.state().gossipPort()), shut));
    }
    return String.join(" ", row);
  }

  private static InetSocketAddress at(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }
}
