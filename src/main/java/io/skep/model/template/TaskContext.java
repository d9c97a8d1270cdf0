package io.skep.model.template;

import io.skep.model.Immutable;
import java.util.Map;

/** The values that the Go templates in a task's spec can refer to. */
public record TaskContext(
    String serviceId,
    String serviceName,
    Map<String, String> serviceLabels,
    String nodeId,
    String hostname,
    String os,
    String architecture,
    String taskId,
    String taskName,
    String slot) {
  public TaskContext {
    serviceLabels = Immutable.sortedOrEmpty(serviceLabels);
  }

  /** Sample values, to validate a template before there is a task. */
  public static final TaskContext SAMPLE =
      new TaskContext(
          "serviceid",
          "servicename",
          Map.of(),
          "nodeid",
          "hostname",
          "os",
          "architecture",
          "taskid",
          "taskname",
          "1");

  /** Returns the root value of the templates, which Go calls "dot". */
  public Struct templateData() {
    Struct platform =
        Struct.of("struct { Architecture string; OS string }")
            .with("Architecture", architecture)
            .with("OS", os);
    Struct service =
        Struct.of("struct { ID string; Name string; Labels map[string]string }")
            .with("ID", serviceId)
            .with("Name", serviceName)
            .with("Labels", serviceLabels);
    Struct node =
        Struct.of("struct { ID string; Hostname string; Platform " + platform.goType() + " }")
            .with("ID", nodeId)
            .with("Hostname", hostname)
            .with("Platform", platform);
    Struct task =
        Struct.of("struct { ID string; Name string; Slot string }")
            .with("ID", taskId)
            .with("Name", taskName)
            .with("Slot", slot);
    return Struct.of("*template.Context")
        .with("Service", service)
        .with("Node", node)
        .with("Task", task);
  }
}
