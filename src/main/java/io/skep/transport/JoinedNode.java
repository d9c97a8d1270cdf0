package io.skep.transport;

import io.skep.ca.NodeCertificate;

/** The result of a join: the managers' response, and the node's new credentials. */
public record JoinedNode(NodeJoinResponse response, NodeCertificate certificate) {}
