package io.skep.testbed.csi;

import java.util.List;

/** The methods that the driver serves, each with the features that it needs. */
public enum Rpc {
  PROBE("Identity/Probe"),
  PLUGIN_INFO("Identity/GetPluginInfo"),
  PLUGIN_CAPABILITIES("Identity/GetPluginCapabilities"),
  CONTROLLER_CAPABILITIES("Controller/ControllerGetCapabilities", Feature.CONTROLLER),
  CREATE("Controller/CreateVolume", Feature.CONTROLLER),
  DELETE("Controller/DeleteVolume", Feature.CONTROLLER),
  ATTACH("Controller/ControllerPublishVolume", Feature.CONTROLLER, Feature.ATTACH),
  DETACH("Controller/ControllerUnpublishVolume", Feature.CONTROLLER, Feature.ATTACH),
  NODE_CAPABILITIES("Node/NodeGetCapabilities"),
  NODE_INFO("Node/NodeGetInfo"),
  STAGE("Node/NodeStageVolume", Feature.STAGE),
  UNSTAGE("Node/NodeUnstageVolume", Feature.STAGE),
  PUBLISH("Node/NodePublishVolume"),
  UNPUBLISH("Node/NodeUnpublishVolume");

  private final String path;

  @SuppressWarnings("ImmutableEnumChecker") // made by List.of
  private final List<Feature> needs;

  Rpc(String path, Feature... needs) {
    this.path = path;
    this.needs = List.of(needs);
  }

  String fullName() {
    return "csi.v1." + path;
  }

  /** Returns {@code Identity}, {@code Controller} or {@code Node}. */
  String side() {
    return path.substring(0, path.indexOf('/'));
  }

  List<Feature> needs() {
    return needs;
  }

  boolean concernsVolume() {
    return path.endsWith("Volume");
  }

  boolean carriesSecrets() {
    return concernsVolume() && this != UNSTAGE && this != UNPUBLISH;
  }

  boolean carriesCapability() {
    return this == CREATE || this == ATTACH || this == STAGE || this == PUBLISH;
  }
}
