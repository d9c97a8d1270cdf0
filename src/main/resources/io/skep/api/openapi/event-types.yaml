# Descriptions of the data of events. Their fields and types are derived from the records.
components:
  schemas:
    EmptiedData:
      description: Retention has removed the content of this event.
      properties:
        sha256: { description: "the hash of that content, with which it can still be proved" }
        type: { description: "the type that the event had, such as service-updated" }
    TermOpenedData: { description: A manager has become the leader. }
    HistoryRemovedData:
      description: Retention has moved the point from which the history is complete.
      properties:
        index: { description: the event from which on past states are exact }
    StateRecordedData:
      description: A part of the state that replaces the archived events. The part is not shown.
      properties:
        index: { description: the event after which the swarm had that state }
    HistoryArchivedData:
      description: >-
        The events up to an index are in the archive. A reader that is behind them also gets this
        event in place of the last of them.
      properties:
        index: { description: the last event in the archive }
        piece: { description: the name of the archive's file that ends with it }
        signer: { description: the public key that has signed that file }
    SwarmInitializedData: { description: The swarm was created. }
    SwarmUpdatedData:
      description: The spec of the swarm was changed, or the swarm was restored.
      properties:
        branch: { description: only after a restore }
    JoinTokensRotatedData: { description: The join tokens that are named were replaced. }
    UnlockKeyChangedData:
      description: The unlock key was replaced, or removed if none is named.
    RootRotationStartedData: { description: The nodes begin to get certificates of a new root. }
    RootRotationFinishedData: { description: All nodes have certificates of the new root. }
    RootKeptData: { description: "The root stays, and any rotation is cancelled." }
    JoinPassIssuedData: { description: A join token that expires was created. }
    JoinPassUsedData: { description: A node has joined with such a token. }
    JoinPassRevokedData: { description: Such a token was revoked. }
    UpgradeFinishedData: { description: The swarm has switched to a newer format of events. }
    DefaultsAdoptedData: { description: The swarm has the defaults of the release with this format. }
    NodeJoinedData: { description: A node has joined. }
    NodeDescribedData: { description: "A node has reported other resources, labels or versions." }
    NodeStatusChangedData: { description: "A node has become ready, down or unknown." }
    ManagerStatusChangedData:
      description: A node's place among the managers has changed; a worker has none.
    NodeUpdatedData: { description: "The role, availability or labels of a node were changed." }
    NetworksRepairedData:
      description: A node has restored network settings that another program had changed.
    NodeConditionsChangedData:
      description: A node can no longer do something, or can do it again.
      properties:
        conditions: { description: all conditions that the node has now }
    NodeRemovedData: { description: A node was removed. }
    ServiceCreatedData:
      description: A service was created, with revision 1.
      properties:
        rest: { description: "its update status, if it had ended and does not run again" }
    ServiceUpdatedData:
      description: The spec of a service was replaced.
      properties:
        automatic:
          description: set if a schedule, the autoscaler, image tracking or a rebalance did it
        declared: { description: the replicas that a user has named for an autoscaled service }
        minor:
          description: >-
            set if a user's update of an automated service leaves the application as it is
        canaries: { description: "whether it starts, keeps, replaces or ends canaries" }
        rest: { description: "its update status, if it had ended and does not run again" }
    ServiceRolledBackData:
      description: A service went back to an earlier spec.
      properties:
        toRevision:
          description: the revision that a user has named; missing for the previous spec
    UpdateStatusChangedData: { description: "A rolling update has begun, paused or ended." }
    CanariesPromotedData: { description: The canaries of an update were promoted. }
    ServiceRemovedData: { description: A service was removed. }
    TaskCreatedData:
      description: A task was created, and waits for a node.
      properties:
        slot: { description: "from 1 for replicas, from 0 for jobs, and 0 for global tasks" }
        replaces: { description: the task that had the slot before }
    TaskAssignedData:
      description: The scheduler has chosen a node for a task.
      properties:
        leftBehind: { description: the volumes of its slot that are on other nodes }
    TaskStatusChangedData: { description: The observed state of a task has changed. }
    TaskDesiredData: { description: The desired state of a task has changed. }
    TaskRemovedData: { description: A task was removed. Its events stay. }
    SecretCreatedData: { description: A secret was created. }
    SecretUpdatedData: { description: The labels of a secret were changed. }
    SecretRemovedData: { description: A secret was removed. }
    ConfigCreatedData: { description: A config was created. }
    ConfigUpdatedData: { description: The labels of a config were changed. }
    ConfigRemovedData: { description: A config was removed. }
    VolumeCreatedData: { description: A user has asked for a cluster volume. }
    VolumeProvisionedData: { description: The driver has created a volume. }
    VolumeUpdatedData:
      description: The availability of a volume was set. That also ends a suspension.
    VolumeGrantedData: { description: A task may use a volume on its node. }
    VolumeAttachedData: { description: The driver has attached a volume to a node. }
    VolumeMountedData: { description: The driver has mounted a volume on a node. }
    VolumeReturnedData: { description: Some tasks of a node use a volume no more. }
    VolumeVacatedData: { description: No task of a node needs a volume any more. }
    VolumeUnmountedData: { description: A node has confirmed that a volume is not mounted. }
    VolumeReleasedData: { description: A volume leaves a node that has not confirmed that. }
    VolumeDetachedData: { description: The driver has detached a volume from a node. }
    VolumeNodeGoneData: { description: A node with a dead mount of a volume was removed. }
    VolumeFailedData: { description: A call of the driver has failed with a new error. }
    VolumeSuspendedData: { description: No driver is called for a volume since a restore. }
    VolumeDoubtedData: { description: Events that a recovery has lost may have attached a volume. }
    VolumeDeletingData: { description: A user has asked for the data of a volume to be destroyed. }
    VolumeForgottenData: { description: A volume was removed by force while it was attached. }
    VolumeRemovedData: { description: A volume is gone. }
    NetworkCreatedData: { description: A network was created. }
    ContainerAttachedData: { description: A plain container was connected to a network. }
    ContainerObservedData:
      description: Such a container has started, stopped or got another name.
    ContainerDetachedData: { description: Such a container was disconnected. }
    NetworkRemovedData: { description: A network was removed. }
    SubscriptionCreatedData: { description: A subscription was created. }
    EventsAcknowledgedData: { description: A subscriber has all events up to an index. }
    DeliveryFailedData: { description: A webhook did not accept an event in time. }
    DeliveryStoppedData:
      description: A webhook gets no events until a user asks for a redelivery.
    RedeliveryStartedData: { description: A user has asked for a redelivery. }
    RedeliveryFinishedData:
      description: The undelivered events were sent again.
      properties:
        delivered: { description: the indexes of those that the webhook accepted }
    SubscriptionRemovedData: { description: A subscription was removed. }
    DeploymentStartedData: { description: A user has asked for one change of a whole stack. }
    StepFinishedData: { description: "A deployment is done with an object, or has abandoned it." }
    DeploymentFailedData: { description: "A deployment has failed, or was cancelled." }
    DeploymentAbandonedData: { description: A user has stopped a deployment without a rollback. }
    DeploymentEndedData: { description: A deployment has nothing left to do. }
    MoveStartedData: { description: A user has asked to move local volumes off a node. }
    DataCopiedData: { description: "Little of a move's part is left to copy, so its tasks stop." }
    CopyVerifiedData: { description: The new node has an exact copy; the old node's still counts. }
    DataMovedData:
      description: The copy on the new node counts from now on.
      properties:
        replaced: { description: the names under which that node keeps what it had before }
    OldCopyKeptData: { description: The old node keeps its copy under other names. }
    DrainBegunData: { description: "All has moved, and the old node drains." }
    MoveAbandonedData: { description: "A move has failed, or was cancelled." }
    CopyDiscardedData:
      description: The new node has deleted its copy of what has not moved, or set it aside.
      properties:
        kept: { description: "the names of the copies that it keeps, by volume" }
    MoveForgottenData: { description: "A move has ended, as the swarm was restored." }
    VolumeSeenData:
      description: A node has a local volume.
      properties:
        replaced: { description: whether it is another volume than the recorded one }
    VolumeLostData: { description: A node does not find the files of a local volume. }
    VolumeGivenUpData:
      description: Tasks may start with an empty volume in place of a lost one.
      properties:
        asked: { description: "whether an operator has decided so, and not a policy" }
    VolumeDroppedData: { description: "A local volume is gone, and no service needs it." }
    SecondWritersSeenData:
      description: These containers run the same program on a local volume; none if that has ended.
    SlotReleasedData: { description: A slot may start on any node without its data. }
    SlotsReturnedData: { description: Slots return to older copies of their volumes. }
    LossAcceptedData: { description: An operator accepts that a service has left or lost data. }
    RequestBegunData: { description: A request with an Idempotency-Key has begun. }
    RequestAnsweredData:
      description: Such a request has got the response that repetitions get too.
    CommandRefusedData:
      description: A command was refused.
      properties:
        target: { description: the object as the client has named it }
        repeated: { description: how many more such refusals this event stands for }
    AccessEnabledData: { description: Access control was turned on. }
    ClientCaReplacedData: { description: The CA of clients was replaced. }
    RoleDefinedData: { description: "A role has got these rules; without any, it was removed." }
    RolesGrantedData: { description: A user or group has got exactly these roles. }
    CredentialIssuedData: { description: An access token or a client certificate was issued. }
    CredentialRevokedData: { description: An access token or a client certificate was revoked. }
    ProtectionChangedData:
      description: The rules that say which requests need an approval were replaced.
    ApprovalRequestedData: { description: A request was held back for a second person's approval. }
    RequestApprovedData: { description: A second person has approved a request. }
    ContainerEnteredData:
      description: A client was let into a container, or has sent it a signal.
    RequestRejectedData: { description: A second person has rejected a request. }
    ApprovalWithdrawnData:
      description: A request for approval, or the approval, was withdrawn.
    ApprovalUsedData:
      description: An approved request was carried out, which uses the approval up.
    ApprovalReturnedData:
      description: The engine has refused an approved request, so the approval holds again.
    RequestServedData:
      description: >-
        A node has served a request that changed something of its own, or that handed out keys or
        data.
      properties:
        action: { description: "such as stop, remove or read" }
        kind: { description: "what it was done to, such as container, volume or backup" }
        at: { description: "when it began, by the node's clock" }
        status: { description: that of the response; 0 if the node has not seen one }
        repeated: { description: for how many equal requests it stands }
