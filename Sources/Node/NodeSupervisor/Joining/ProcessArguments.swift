internal import Glibc

/// The command line of this process, which every user of the machine can read in /proc.
package enum ProcessArguments {
  /// Overwrites the secret wherever it occurs. `CommandLine.arguments` is a copy, and keeps it.
  package static func erase(_ secret: String) { erase(secret, in: CommandLine.unsafeArgv) }

  /// `arguments` ends with nil.
  static func erase(_ secret: String, in arguments: UnsafePointer<UnsafeMutablePointer<CChar>?>) {
    var next = arguments
    while let argument = next.pointee {
      if let found = strstr(argument, secret) { memset(found, Int32(UInt8(ascii: "*")), secret.utf8.count) }
      next += 1
    }
  }
}
