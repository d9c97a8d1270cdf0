/** Pure logic that plans the commands of stack deployments and of their rollbacks. */
@NullMarked
package io.skep.orchestrator.deploy;

import org.jspecify.annotations.NullMarked;
