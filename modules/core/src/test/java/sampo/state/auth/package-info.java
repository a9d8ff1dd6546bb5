@org.jspecify.annotations.NullMarked
package sampo.state.auth;
