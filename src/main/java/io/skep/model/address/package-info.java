/** The addresses and ports that are allocated to services, tasks and networks. */
@NullMarked
package io.skep.model.address;

import org.jspecify.annotations.NullMarked;
