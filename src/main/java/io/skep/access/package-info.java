/** Authorization: the roles, rules and rights by which every request is checked. */
@NullMarked
package io.skep.access;

import org.jspecify.annotations.NullMarked;
