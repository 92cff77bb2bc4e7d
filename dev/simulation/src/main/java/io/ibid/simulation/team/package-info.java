/**
 * An app whose permissions depend on memberships, and its oracles. {@link io.ibid.simulation.team.TeamDay} plays the
 * users, and {@link io.ibid.simulation.team.MembershipModel} decides what each of them may do.
 */
@NullMarked
package io.ibid.simulation.team;

import org.jspecify.annotations.NullMarked;
