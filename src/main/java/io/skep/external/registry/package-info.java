/** Registry logins: reads them from Docker's configuration, and chooses which one a node uses. */
@NullMarked
package io.skep.external.registry;

import org.jspecify.annotations.NullMarked;
