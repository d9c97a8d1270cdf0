# Descriptions of specs, whose fields and types are derived from the records. Only units and allowed
# words are given; Docker's manual explains the fields.
components:
  schemas:
    ServiceSpec:
      description: What a service should be. An update replaces the whole spec.
      properties:
        Labels: { description: labels that begin with `io.skep.` turn on Skep's automation }
    ServiceMode: { description: Exactly one of the fields is set. }
    ContainerSpec:
      properties:
        Env: { description: entries of the form NAME=VALUE }
        StopGracePeriod: { description: in nanoseconds }
    Mount: { properties: { Type: { description: "such as bind, volume or tmpfs" } } }
    LogDriver: { description: "A driver of any kind, with its options." }
    Placement: { properties: { Constraints: { description: such as node.labels.zone==east } } }
    Resources: { properties: { NanoCPUs: { description: in billionths of a core } } }
    ResourceLimits: { properties: { NanoCPUs: { description: in billionths of a core } } }
    RestartPolicy:
      properties:
        Condition: { description: "none, on-failure or any" }
        Delay: { description: in nanoseconds }
        Window: { description: in nanoseconds }
    UpdateConfig:
      properties:
        FailureAction: { description: "pause, continue or rollback" }
        Order: { description: stop-first or start-first }
        Delay: { description: in nanoseconds }
        Monitor: { description: in nanoseconds }
    UpdateStatus:
      properties:
        State:
          description: >-
            updating, paused, completed, rollback_started, rollback_paused or rollback_completed
    EndpointSpec: { properties: { Mode: { description: vip or dnsrr } } }
    PortConfig:
      properties:
        Protocol: { description: "tcp, udp or sctp" }
        PublishMode: { description: ingress or host }
    NodeSpec:
      properties:
        Role: { description: worker or manager }
        Availability: { description: "active, pause or drain" }
    NodeStatus: { properties: { State: { description: "unknown, down, ready or disconnected" } } }
    Healthcheck:
      properties:
        Interval: { description: in nanoseconds }
        Timeout: { description: in nanoseconds }
        StartPeriod: { description: in nanoseconds }
        StartInterval: { description: in nanoseconds }
    DispatcherConfig: { properties: { HeartbeatPeriod: { description: in nanoseconds } } }
    CaConfig: { properties: { NodeCertExpiry: { description: in nanoseconds } } }
