package io.skep.api.ui;

import static io.skep.testbed.Wait.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Nodes in this JVM with a shop, its monitoring and a nightly job. The first node manages. */
final class ShopSwarm implements AutoCloseable {
  private static final List<String> IMAGES =
      List.of(
          "shop/web:4.2",
          "shop/checkout:2.7",
          "shop/checkout:2.8",
          "shop/report:1.3",
          "postgres:17",
          "prom/prometheus:v3.5",
          "prom/node-exporter:v1.9",
          "grafana/grafana:12.1");

  private static final String SIZED =
      "'Resources':{'Reservations':{'NanoCPUs':500000000,'MemoryBytes':268435456},"
          + "'Limits':{'NanoCPUs':500000000,'MemoryBytes':268435456}},";

  private final List<StagedNode> nodes = new ArrayList<>();

  ShopSwarm(Path folder, String... hostnames) throws IOException {
    for (String hostname : hostnames) {
      nodes.add(new StagedNode(folder, hostname, IMAGES));
    }
    String address = root().init();
    nodes.stream().skip(1).forEach(node -> node.daemon().join(root(), address, "Worker"));
    await().until(() -> root().get("/nodes").findValuesAsText("Hostname").size() == nodes.size());
    deployShop();
    service("monitoring_prometheus", "prom/prometheus:v3.5", "", SIZED, replicas(1));
    service("monitoring_grafana", "grafana/grafana:12.1", "", "", replicas(1));
    service("monitoring_exporter", "prom/node-exporter:v1.9", "", "", "'Mode':{'Global':{}}");
    root()
        .post(
            "/services/create",
            """
            {'Name':'report','Labels':{'io.skep.cron':'30 2 29 2 *'},'Mode':{'ReplicatedJob':{}},
             'TaskTemplate':{'ContainerSpec':{'Image':'shop/report:1.3'},'RestartPolicy':{'Condition':'none'}}}
            """);
    end("report", 0, "wrote 1,204 orders to the report");
    root().awaitRunning(7 + nodes.size());
  }

  private void deployShop() {
    String labels = labels("shop");
    root()
        .post(
            "/networks/create", "{'Name':'shop_default','Driver':'overlay',%s}".formatted(labels));
    String file = "'File':{'Name':'%s','UID':'0','GID':'0','Mode':292}";
    String payload = "{'Name':'%s','Data':'eA==',%s}";
    JsonNode secret = root().post("/secrets/create", payload.formatted("shop_db_password", labels));
    JsonNode config = root().post("/configs/create", payload.formatted("shop_nginx", labels));
    String secrets =
        ",'Secrets':[{'SecretID':%s,'SecretName':'shop_db_password',%s}]"
            .formatted(secret.get("ID"), file.formatted("db_password"));
    String task = SIZED + "'Networks':[{'Target':'shop_default'}],";
    service(
        "shop_web",
        "shop/web:4.2",
        secrets
            + ",'Configs':[{'ConfigID':%s,'ConfigName':'shop_nginx',%s}]"
                .formatted(config.get("ID"), file.formatted("/etc/nginx/nginx.conf"))
            + ",'Env':['LOG_LEVEL=info','PAYMENT_TOKEN=hunter2','BANNER=<b>Sale</b>']",
        task,
        replicas(2) + ",'EndpointSpec':{'Ports':[{'PublishedPort':8443,'TargetPort':443}]}");
    service(
        "shop_checkout",
        "shop/checkout:2.7",
        secrets + ",'Env':['CACHE_SIZE=500']",
        task,
        replicas(2));
    service(
        "shop_db",
        "postgres:17",
        secrets
            + ",'Mounts':[{'Type':'volume','Source':'shop_data','Target':'/var/lib/postgresql'}]",
        task + "'Placement':{'Constraints':['node.role==manager']},",
        replicas(1));
  }

  /** Gives a spec Docker's usual restart delay, so that a broken image does not flood the log. */
  static String unhurried(String spec) {
    return spec.replaceFirst("\"Delay\":1000000\\b", "\"Delay\":5000000000");
  }

  static String replicas(int count) {
    return "'Mode':{'Replicated':{'Replicas':%d}}".formatted(count);
  }

  private static String labels(String stack) {
    return "'Labels':{'com.docker.stack.namespace':'%s'}".formatted(stack);
  }

  /** Creates a service of the stack with which its name begins, from pieces of its JSON. */
  void service(String name, String image, String container, String task, String rest) {
    root()
        .post(
            "/services/create",
            "{'Name':'%s',%s,%s,'TaskTemplate':{%s'RestartPolicy':{'Delay':1000000},'ContainerSpec':{'Image':'%s'%s}}}"
                .formatted(name, labels(name.split("_")[0]), rest, task, image, container));
  }

  /** Deploys a server that waits for the job STACK_migrate, and returns the deployment's ID. */
  String deploy(String stack, int version, String message) {
    String body =
        """
        {'message':'%1$s','commit':'4f2a9c%2$d','readAs':'stack','compose':{'services':{
         'migrate':{'image':'shop/report:1.3','environment':{'SCHEMA':'%2$d'},
          'deploy':{'mode':'replicated-job','restart_policy':{'condition':'none'}}},
         'api':{'image':'shop/web:4.2','environment':{'SCHEMA':'%2$d'},
          'deploy':{'update_config':{'monitor':'100ms'},'rollback_config':{'monitor':'100ms'}},
          'depends_on':{'migrate':{'condition':'service_completed_successfully'}}}}}}
        """
            .formatted(message, version);
    return root().post("/skep/v1/stacks/" + stack + "/deploy", body).get("id").asText();
  }

  /** Deploys, lets the job end like this, and waits for the outcome. */
  String deployed(String stack, int version, String message, int code, String... lines) {
    String id = deploy(stack, version, message);
    end(stack + "_migrate", code, lines);
    await().until(() -> root().get("/skep/v1/deployments/" + id).has("endedAt"));
    return id;
  }

  /** Changes the JSON of a service's spec. */
  void update(String name, UnaryOperator<String> edit) {
    JsonNode service = root().get("/services/" + name);
    root()
        .post(
            "/services/%s/update?version=%s".formatted(name, service.at("/Version/Index")),
            edit.apply(service.get("Spec").toString()));
  }

  LocalDaemon root() {
    return manager().daemon();
  }

  /** Stops the daemon of the last node. */
  void loseNode() {
    nodes.removeLast().close();
  }

  StagedNode lastNode() {
    return nodes.getLast();
  }

  StagedNode manager() {
    return nodes.getFirst();
  }

  /** Prints lines in the running task whose name begins like this. */
  void print(String task, List<String> lines) {
    Map.Entry<StagedNode, String> found = container(task);
    lines.forEach(line -> found.getKey().print(found.getValue(), line));
  }

  /** Lets such a task end, after its last words. */
  void end(String task, int code, String... lines) {
    Map.Entry<StagedNode, String> found = container(task);
    String id = found.getValue().substring(found.getValue().lastIndexOf('.') + 1);
    await().until(() -> root().get("/tasks/" + id).at("/Status/State").asText().equals("running"));
    List.of(lines).forEach(line -> found.getKey().print(found.getValue(), line));
    found.getKey().exit(found.getValue(), code);
  }

  private Map.Entry<StagedNode, String> container(String task) {
    return await()
        .until(
            () ->
                nodes.stream()
                    .flatMap(node -> node.running(task).stream().map(name -> Map.entry(node, name)))
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  /** A link that signs root in. */
  String link() {
    return root().post("/skep/v1/ui/links", "{}").get("url").asText();
  }

  /** Gives a user a role, and returns a token. */
  String tokenOf(String user, String role) {
    root().skep("access", "grant", user, role).orThrow();
    return root()
        .post("/skep/v1/access/credentials", "{'subject':'%s','ttlSeconds':3600}".formatted(user))
        .get("token")
        .asText();
  }

  @Override
  public void close() {
    nodes.reversed().forEach(StagedNode::close);
  }
}
