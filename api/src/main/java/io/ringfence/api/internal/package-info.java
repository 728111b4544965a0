/**
 * Internal: what services and nodes share. May change without notice. This package adapts a user's
 * state machine to the engine. Below it are the actors that send a service's requests ({@code
 * client}), their messages ({@code wire}), JSON ({@code codec}), and the analysis of a user's
 * classes and values ({@code values}).
 */
package io.ringfence.api.internal;
