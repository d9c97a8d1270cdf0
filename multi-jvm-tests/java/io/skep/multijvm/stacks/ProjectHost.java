package io.skep.multijvm.stacks;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.spec.TaskStatus;
import io.skep.testbed.ComposeTools;
import io.skep.testbed.Lan;
import io.skep.testbed.NetworkNamespace;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * One host with Compose projects, and a client outside of it. Compose runs the projects until Skep
 * is started. Commands run on the host, in a copy of the project's folder, as a user's would.
 */
final class ProjectHost implements AutoCloseable {
  private static final Duration UP_LIMIT = Duration.ofMinutes(10);
  private static final String SKEP = Path.of("skep").toAbsolutePath().toString();

  private final Lan lan = Lan.start();
  private final NetworkNamespace outside = lan.outside();
  private final OutsideNameServer names = OutsideNameServer.start(outside);
  private final DockerHost plain = DockerHost.start(Site.MANAGER, lan);
  private volatile Host host = plain;

  /** Gives the host the images and the folders of the projects, and their external networks. */
  void prepare(List<Project> projects, Images images) {
    images.load(Site.MANAGER, plain.engine());
    Ran.of(List.of("cp", "-r", Project.FOLDER.toString(), folder().toString())).orThrow();
    projects.stream()
        .flatMap(project -> project.externalNetworks().stream())
        .distinct()
        .forEach(network -> host.swarm().ok("network", "create", network));
  }

  /** Starts Skep beside the engine, as a swarm of one node. */
  void startSkep() {
    host = new SkepHost(plain, SkepDaemon.start(plain.machine()));
    host.swarm().ok("swarm", "init", "--advertise-addr", address());
  }

  Host host() {
    return host;
  }

  String address() {
    return lan.address(Site.MANAGER);
  }

  /** The directory with the folder of each project. */
  Path folder() {
    return plain.machine().folder().resolve("projects");
  }

  Ran up(Project project, int release) {
    return hasSkep() ? deploy(project, release) : compose(project, release, "up", "-d");
  }

  Ran takeOver(Project project, int release) {
    if (!hasSkep()) {
      return compose(project, release, "up", "-d", "--force-recreate");
    }
    // As the manual says: a host cannot have the same subnet twice.
    for (String network : project.fixedNetworks()) {
      compose(project, release, "stop").orThrow();
      plain.engine().ok("network", "rm", network);
    }
    return deploy(project, release, "--take-over");
  }

  Ran down(Project project, int release) {
    return hasSkep()
        ? host.swarm().run("stack", "rm", project.name())
        : compose(project, release, "down");
  }

  /**
   * The engine starts Compose's containers all at once, and gives up on one that shares the network
   * of a slower one. An operator would start that.
   */
  void restartEngine() {
    host.restartEngine();
    if (!hasSkep()) {
      String format = "--format={{.HostConfig.NetworkMode}}";
      plain.engine().lines("ps", "-aq", "--filter=status=exited").stream()
          .filter(id -> plain.engine().ok("inspect", format, id).startsWith("container:"))
          .forEach(id -> plain.engine().ok("start", id));
    }
  }

  /** Runs a shell script on the host, in the folder of a project. */
  Ran onHost(Project project, String script) {
    return run(project, Map.of(), List.of("sh", "-c", script));
  }

  /** Runs a shell script as the client outside. */
  Ran fromOutside(String script) {
    return Site.runIn(outside, script);
  }

  /** The containers that run, as the engine lists them. */
  List<ProjectContainer> containers() {
    JsonNode listed = Snapshot.get(plain.engine(), "/containers/json");
    return listed.valueStream().map(each -> new ProjectContainer(plain.engine(), each)).toList();
  }

  /** The containers whose tasks Skep has recorded as running, or as started and unhealthy. */
  List<String> runningTasks() {
    if (!hasSkep()) {
      return List.of();
    }
    return Snapshot.get(host.swarm(), "/tasks")
        .valueStream()
        .filter(
            task ->
                task.at("/Status/State").asText().equals("running")
                    || task.at("/Status/Err").asText().equals(TaskStatus.HEALTH_CHECK_FAILS))
        .map(task -> task.at("/Status/ContainerStatus/ContainerID").asText())
        .toList();
  }

  private boolean hasSkep() {
    return host instanceof SkepHost;
  }

  private Ran deploy(Project project, int release, String... options) {
    List<String> command = new ArrayList<>(List.of(SKEP, "deploy", "--resolve-image=never"));
    command.addAll(List.of(options));
    command.add(project.name());
    String api = host.swarm().host().toString();
    return run(
        project, Map.of("RELEASE", "" + release, "SKEP_HOST", api, "SKEP_NO_BUILD", "1"), command);
  }

  private Ran compose(Project project, int release, String... arguments) {
    List<String> command = new ArrayList<>(List.of("docker-compose"));
    command.addAll(List.of(arguments));
    return run(project, Map.of("RELEASE", "" + release), command);
  }

  private Ran run(Project project, Map<String, String> variables, List<String> command) {
    List<String> there = new ArrayList<>(List.of("env", "-C", folder() + "/" + project.name()));
    there.addAll(command);
    ProcessBuilder prepared = ComposeTools.onPath(plain.machine().inside(there));
    Map<String, String> environment = prepared.environment();
    environment.keySet().removeIf(name -> name.matches("(DOCKER|COMPOSE)_.*"));
    environment.put("DOCKER_HOST", plain.engine().host().toString());
    environment.put("DOCKER_CONFIG", folder() + "/.docker");
    environment.putAll(variables);
    return Ran.of(UP_LIMIT, prepared);
  }

  @Override
  public void close() {
    host.close();
    names.close();
    lan.close();
  }
}
