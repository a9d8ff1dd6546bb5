# The protections of "sampo init", for a new cluster. docs/guides/kubernetes.md has the commands that create the secrets.
# Authentication, the peer secret, the continuous archive and the automatic restore are defaults of the chart.
autoCompactionRetention: 24h
protectQuota: true
auth:
  client:
    secureTransport: true
    enableAuthentication: true
    existingSecret: sampo-tls # cert.pem, key.pem, ca.crt
backups:
  required: true
  url: "" # s3://BUCKET/PREFIX, another one for each cluster
  recipient: "" # age1...
  existingSecret: s3 # AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION
recovery:
  identitySecret: sampo-identity # the private key of the recipient, as "identity"
