/** The agent of a node, which brings each assigned task to its desired state on Docker Engine. */
@NullMarked
package io.skep.agent;

import org.jspecify.annotations.NullMarked;
