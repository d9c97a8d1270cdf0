/** What is wrong with a spec, in the words of Swarm. */
@NullMarked
package io.skep.model.spec.fault;

import org.jspecify.annotations.NullMarked;
