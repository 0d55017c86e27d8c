import Glibc

/// Returns the system's words for an error number, such as `Permission denied`.
///
/// Call it before anything else that may set `errno`, or pass a number that was saved.
package func errnoText(_ code: Int32) -> String { String(cString: strerror(code)) }
