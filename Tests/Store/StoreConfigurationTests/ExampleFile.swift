import Foundation
import TestSupport

enum ExampleFile {
  /// `cluster.conf.example`. If it cannot be read this is empty, which no test accepts as a configuration.
  static let text =
    (try? String(contentsOf: Checkout.root.appending(path: "cluster.conf.example"), encoding: .utf8)) ?? ""
}
