/// The key that Tern's API server puts along with each write, so that the store's history tells whose write it was.
package enum WriteReceipt {
  /// The key is the API server's prefix followed by this.
  package static let keySuffix = "/tern-write-receipt"
}
