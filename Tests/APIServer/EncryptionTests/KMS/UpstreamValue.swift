import Bytes

/// What kube-apiserver 1.34.3 stored as `/registry/secrets/default/a`, through the integration tests' plugin.
enum UpstreamValue {
  /// What that plugin returns for the value's encrypted seed.
  static let seed = Base64.decode(Array("ngrHwdcVDZE0HA38mH4ZI15wtKU1gUa796ZTyJcRL9w=".utf8)) ?? []
  static let stored = Base64.decode(Array(text.utf8)) ?? []

  private static let text = """
    azhzOmVuYzprbXM6djI6dmF1bHQ6Cp0C83Xjqp+m1lsWZhywImMmTyio3VcVqYs8aPUAfBbxWAETERIB2qMUpZhl2kyeMT0SuTHf\
    tjicUv48cJ97x9loPyQYcTRWso6uiDwJdrGBP0bsem6Q9BrsGBhQFciYLOuX/sU2LCU6EH1uzffy8p7P2qbjSije84ICfBHU8ixR\
    psYuACxz2ytTMJqkISXKOdwVllADt7aHKtx5qEDG/+13k5lqJLYHkytkmyrZemveqH1TGAb/zw2ROLG/bJuYPIcHItWT2fWoijWg\
    RZD+feMMMkFSAU8LT9SXDn/PmJtS0OBH8ZXCsHezaddo9S6VCbOoG3OSg1O3WlVMZ9yYOCVgl4WOSfJEjCHFBrcJdKthsSeoKXJV\
    goLSpBDk90hXEgVmaXJzdBogrJDOyqkxJt8iaM8zP8ynCrURH0GrEG7LM78NyHgzeIIiIQoVbm9uY2Uua21zLmV4YW1wbGUuY29t\
    EgiZHMAt4vvZ6igB
    """
}
