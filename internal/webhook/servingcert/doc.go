// Package servingcert maintains the serving certificate of the webhooks, so
// that no other component, such as cert-manager, is required.
//
// A Secret contains the certificate and the CA that signed the
// certificate. The manager reads the Secret through the API and not from a
// mounted file, so that the webhook server has a certificate immediately. API
// servers learn the CA from the field caBundle, which is also maintained.
// All objects are watched, and checked again when the certificate is due for
// renewal.
package servingcert
